# Runs a Volley driver every night, with its executors on spot nodes. Apply rbac.yaml first, and replace the image, the
# script's name, the bucket and the label of your spot nodes.
#   kubectl apply --namespace NAMESPACE -f cron-job.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: volley-nightly
data:
  executor.yaml: |
    spec:
      # This label is Karpenter's. GKE has cloud.google.com/gke-spot, and AKS kubernetes.azure.com/scalesetpriority.
      nodeSelector:
        karpenter.sh/capacity-type: spot
      tolerations:
        - { key: karpenter.sh/capacity-type, operator: Exists, effect: NoSchedule }
      containers:
        - name: executor
          resources:
            requests:
              # Shuffles and spills use the node's disk. A pod that has requested none is the first to be evicted.
              ephemeral-storage: 10Gi
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: volley-nightly
spec:
  schedule: "0 2 * * *"
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  # The pods of these Jobs keep their logs.
  successfulJobsHistoryLimit: 3
  failedJobsHistoryLimit: 7
  jobTemplate:
    spec:
      # The script must be safe to repeat, as it is with `durable` and `idempotencyKey`.
      backoffLimit: 4
      # The limit on all attempts together. It is short enough that a retry still runs on the same day.
      activeDeadlineSeconds: 72000
      template:
        metadata:
          annotations:
            cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
            karpenter.sh/do-not-disrupt: "true"
        spec:
          serviceAccountName: volley-driver
          restartPolicy: Never
          # After SIGTERM, the driver finishes a commit that has begun.
          terminationGracePeriodSeconds: 120
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: driver
              image: my-project:latest
              workingDir: /app
              command: [node, node_modules/volley/bin/volley.js, submit, --master, k8s, --executors, "20", main.js]
              env:
                - name: VOLLEY_DRIVER_HOST
                  valueFrom:
                    fieldRef:
                      fieldPath: status.podIP
                - name: VOLLEY_KUBERNETES_POD_TEMPLATE
                  value: /etc/volley/executor.yaml
                - name: VOLLEY_EVENT_LOG_DIR
                  value: s3://my-bucket/volley-logs
                - name: VOLLEY_TASK_TIMEOUT_MS
                  value: "3600000"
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
              volumeMounts:
                - { name: template, mountPath: /etc/volley, readOnly: true }
          volumes:
            - { name: template, configMap: { name: volley-nightly } }
