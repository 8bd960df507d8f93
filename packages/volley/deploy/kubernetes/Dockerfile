# An image for a Volley driver: your project in /app, with its production dependencies. Run this in your project:
#   docker build --file node_modules/volley/deploy/kubernetes/Dockerfile --tag my-project .
# The project must depend on volley and @kubernetes/client-node. Executors use the plain image of the same Node version.
ARG NODE_VERSION=26
FROM node:${NODE_VERSION}
WORKDIR /app
COPY package.json package-lock.json ./
RUN npm ci --omit=dev
COPY . .
# The user `node`. Kubernetes can verify runAsNonRoot only for a number.
USER 1000
ENTRYPOINT ["node", "node_modules/volley/bin/volley.js"]
