apiVersion: v2
name: muster
description: Service discovery, health and routing for services on Kafka
type: application
# `npm run release` writes both.
version: 1.1.2-dev
appVersion: 1.1.2-dev
kubeVersion: '>=1.27.0-0'
keywords: [service-discovery, health, gateway, kafka]
annotations:
  licenses: Apache-2.0
