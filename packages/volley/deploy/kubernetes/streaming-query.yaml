# Runs a streaming query, and restarts it from its checkpoint when it fails. Replace the image and the script's name, and
# give writeStream the checkpointLocation "/checkpoints/query". With an s3:// URL instead, remove the volume.
#   kubectl apply --namespace NAMESPACE -f streaming-query.yaml
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: volley-query
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 10Gi
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: volley-query
spec:
  # A checkpoint belongs to one query at a time, so the old pod must end before the new one starts.
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app: volley-query
  template:
    metadata:
      labels:
        app: volley-query
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9464"
    spec:
      automountServiceAccountToken: false
      # These settings and the container's meet the `restricted` Pod Security Standard.
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: query
          # Your project in /app, with volley and its connectors' packages installed. The executors run in this pod.
          image: my-project:latest
          workingDir: /app
          command: [node, node_modules/volley/bin/volley.js, run, main.js]
          env:
            - name: VOLLEY_METRICS_PORT
              value: "9464"
          ports:
            - name: metrics
              containerPort: 9464
          volumeMounts:
            - name: checkpoints
              mountPath: /checkpoints
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          resources:
            requests:
              cpu: "2"
              memory: 2Gi
            limits:
              cpu: "2"
              memory: 2Gi
      volumes:
        - name: checkpoints
          persistentVolumeClaim:
            claimName: volley-query
