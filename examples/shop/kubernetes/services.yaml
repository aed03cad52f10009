# The four services behind plain Services. With shareProcessNamespace, `kubectl exec` can kill or freeze a program.
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app.kubernetes.io/name: web }, ports: [{ port: 3000 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 2
  selector: { matchLabels: { app.kubernetes.io/name: web } }
  template:
    metadata: { labels: { app.kubernetes.io/name: web } }
    spec:
      shareProcessNamespace: true
      securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: web
          image: shop:local
          command: [node, dist/web.js]
          envFrom: [{ configMapRef: { name: shop } }]
          readinessProbe: { tcpSocket: { port: 3000 }, periodSeconds: 2 }
          resources: { requests: { cpu: 100m } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
---
apiVersion: v1
kind: Service
metadata: { name: catalog }
spec: { selector: { app.kubernetes.io/name: catalog }, ports: [{ port: 3000 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: catalog }
spec:
  replicas: 2
  selector: { matchLabels: { app.kubernetes.io/name: catalog } }
  template:
    metadata: { labels: { app.kubernetes.io/name: catalog } }
    spec:
      shareProcessNamespace: true
      securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: catalog
          image: shop:local
          command: [node, --max-old-space-size=80, dist/catalog.js]
          envFrom: [{ configMapRef: { name: shop } }]
          readinessProbe: { tcpSocket: { port: 3000 }, periodSeconds: 2 }
          resources: { requests: { cpu: 100m } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
---
apiVersion: v1
kind: Service
metadata: { name: orders }
spec: { selector: { app.kubernetes.io/name: orders }, ports: [{ port: 3000 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: orders }
spec:
  replicas: 2
  selector: { matchLabels: { app.kubernetes.io/name: orders } }
  template:
    metadata: { labels: { app.kubernetes.io/name: orders } }
    spec:
      shareProcessNamespace: true
      securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: orders
          image: shop:local
          command: [node, dist/orders.js]
          envFrom: [{ configMapRef: { name: shop } }]
          readinessProbe: { tcpSocket: { port: 3000 }, periodSeconds: 2 }
          resources: { requests: { cpu: 100m } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
---
apiVersion: v1
kind: Service
metadata: { name: mailer }
spec: { selector: { app.kubernetes.io/name: mailer }, ports: [{ port: 3000 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: mailer }
spec:
  replicas: 2
  selector: { matchLabels: { app.kubernetes.io/name: mailer } }
  template:
    metadata: { labels: { app.kubernetes.io/name: mailer } }
    spec:
      shareProcessNamespace: true
      securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: mailer
          image: shop:local
          command: [node, dist/mailer.js]
          envFrom: [{ configMapRef: { name: shop } }]
          readinessProbe: { tcpSocket: { port: 3000 }, periodSeconds: 2 }
          resources: { requests: { cpu: 100m } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
