apiVersion: 1
providers:
  - {name: hokmd, type: file, options: {path: /monitoring}}
