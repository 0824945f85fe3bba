# Three members with TLS and a root password, for Kubernetes 1.28 and later.
# Not tested on a cluster: see README.md.
apiVersion: v1
kind: Service
metadata:
  name: quorate
spec:
  clusterIP: None
  # The members must find each other before any of them can be ready.
  publishNotReadyAddresses: true
  selector: { app: quorate }
  ports:
    - { name: clients, port: 2379 }
    - { name: peers, port: 2380 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quorate
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: quorate }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorate
spec:
  serviceName: quorate
  replicas: 3
  # No pod of a new cluster is ready before all three have met, so they must not be started in turn.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: quorate }
  template:
    metadata:
      labels: { app: quorate }
    spec:
      enableServiceLinks: false
      securityContext: { runAsNonRoot: true, fsGroup: 1000 }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: quorate }
      containers:
        - name: quorate
          # Build it from the Dockerfile, and put its name in your registry here.
          image: quorate:0.8.0
          args:
            - node
            - --protocol=raft
            - --id=$(ID)
            - --nodes=quorate-0.quorate:2380,quorate-1.quorate:2380,quorate-2.quorate:2380
            # This listens on IPv6 too.
            - --bind=0.0.0.0
            - --client-port=2379
            - --data=/data/member
            - --ca=/secrets/ca.pem
            - --cert=/secrets/node.pem
            - --key=/secrets/node-key.pem
            - --root-password-file=/secrets/root-password
          env:
            - name: ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
          readinessProbe:
            httpGet: { scheme: HTTPS, port: 2379, path: /readyz }
            timeoutSeconds: 5
          resources:
            requests: { cpu: 500m, memory: 512Mi }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: secrets, mountPath: /secrets, readOnly: true }
      volumes:
        - name: secrets
          secret: { secretName: quorate }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 8Gi }
