global:
  scrape_interval: 5s
  evaluation_interval: 15s
rule_files: [/monitoring/alerts.yml]
scrape_configs:
  - job_name: hokmd
    scheme: https
    # The certificate is for the players' host name, and only this project's containers are in the network.
    tls_config: {insecure_skip_verify: true}
    authorization: {credentials_file: /secrets/admin.token}
    static_configs:
      - targets: ["balancer-1:7801", "balancer-2:7801", "scaler:7801"]
    dns_sd_configs:
      - {names: [server.], type: A, port: 7801, refresh_interval: 5s}
