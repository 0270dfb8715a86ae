apiVersion: v2
name: hokmd
description: A cluster of servers for the card game Hokm that scales itself
type: application
version: 0.7.0
appVersion: 0.7.0
# The sleep action of preStop hooks needs 1.30.
kubeVersion: ">=1.30.0-0"
