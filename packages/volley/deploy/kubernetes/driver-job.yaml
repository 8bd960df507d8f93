# Runs a Volley driver inside the cluster. Apply rbac.yaml first, and replace the image and the script's name.
#   kubectl apply --namespace NAMESPACE -f driver-job.yaml
apiVersion: batch/v1
kind: Job
metadata:
  name: volley-driver
spec:
  # Raise this to retry a killed driver, if the script saves with the mode "overwrite" or "ignore". A retry after a
  # finished "append" would add the rows again, unless it is to a Delta table and has an `idempotencyKey`.
  backoffLimit: 0
  # Deleting the driver's pod also deletes its executors, should it have been killed before it could do so.
  ttlSecondsAfterFinished: 3600
  template:
    spec:
      serviceAccountName: volley-driver
      restartPolicy: Never
      # These settings and the container's meet the `restricted` Pod Security Standard.
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: driver
          # Your project in /app, with volley and @kubernetes/client-node installed, as the Dockerfile builds it.
          # Executors use a plain Node image.
          image: my-project:latest
          workingDir: /app
          command: [node, node_modules/volley/bin/volley.js, submit, --master, k8s, --executors, "2", main.js]
          env:
            - name: VOLLEY_DRIVER_HOST
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: VOLLEY_METRICS_PORT
              value: "9464"
          ports:
            - name: metrics
              containerPort: 9464
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
            limits:
              cpu: "2"
              memory: 1Gi
