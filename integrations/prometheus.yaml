global:
  scrape_interval: 5s
scrape_configs:
  - job_name: causet
    authorization:
      credentials_file: /run/secrets/token
    static_configs:
      - targets: [causet:4319]
