apiVersion: v2
name: muster
description: Watches your services and Kafka consumers, and sends one message that names the cause when something fails or slows down
type: application
# `npm run release` writes both.
version: 2.0.1-dev
appVersion: 2.0.1-dev
kubeVersion: '>=1.27.0-0'
keywords: [service-discovery, health, gateway, kafka]
annotations:
  licenses: Apache-2.0
