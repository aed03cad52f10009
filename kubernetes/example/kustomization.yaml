# Muster with one small service. Copy this folder, and set your image and your Kafka.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: muster
resources: [../base, hello.yaml]
images:
  - { name: muster, newName: muster, newTag: local }
configMapGenerator:
  - name: muster
    behavior: merge
    literals:
      - KAFKA_BROKERS=kafka:9092
  - name: hello
    files: [hello.mjs]
