global:
  scrape_interval: 5s
scrape_configs:
  - job_name: causet
    authorization:
      credentials_file: /run/secrets/token
    static_configs:
      - targets: [collector:4319, n1:9101, n2:9101, n3:9101]
