# Three servers of Raft, a collector that checks their operations while they run, Prometheus and Grafana.
#
#   export CAUSET_TOKEN=$(openssl rand -hex 16) && docker compose -f integrations/compose.raft.yaml up -d
#   REDISCLI_AUTH=$CAUSET_TOKEN redis-cli -p 6381 SET greeting hello
#
# The servers are at the ports 6381 to 6383. The password of these pages is the token.
#   http://localhost:4319    the collector: violations, findings, live traffic
#   http://localhost:3000    Grafana (user admin): the metrics of the collector, and causet_server_* of the servers
name: causet-raft
x-causet: &causet
  build:
    context: ..
    dockerfile: integrations/Dockerfile
  secrets: [token]
x-server: &server
  <<: *causet
  environment:
    OTEL_EXPORTER_OTLP_HEADERS: Authorization=Bearer%20${CAUSET_TOKEN:?set it to a random text of at least 16 bytes}
  # The collector then stops last, and gets the last spans.
  depends_on: [collector]
services:
  collector:
    <<: *causet
    command:
      - collect
      - --store=/data
      - --listen=0.0.0.0
      - --allow-host=collector
      - --secret-file=/run/secrets/token
      - --property=linearizable
      - --model=kv
      - --keep-size=1GB
    volumes: ["traces:/data"]
    ports: ["127.0.0.1:4319:4319"]
  n1:
    <<: *server
    command:
      - serve
      - raft
      - --id=n1
      - --cluster=n1=n1:7000,n2=n2:7000,n3=n3:7000
      - --data=/data/raft
      - --listen=0.0.0.0:6379
      - --secret-file=/run/secrets/token
      - --metrics=0.0.0.0:9101
      - --otlp=http://collector:4318
    volumes: ["n1:/data"]
    ports: ["127.0.0.1:6381:6379"]
  n2:
    <<: *server
    command:
      - serve
      - raft
      - --id=n2
      - --cluster=n1=n1:7000,n2=n2:7000,n3=n3:7000
      - --data=/data/raft
      - --listen=0.0.0.0:6379
      - --secret-file=/run/secrets/token
      - --metrics=0.0.0.0:9101
      - --otlp=http://collector:4318
    volumes: ["n2:/data"]
    ports: ["127.0.0.1:6382:6379"]
  n3:
    <<: *server
    command:
      - serve
      - raft
      - --id=n3
      - --cluster=n1=n1:7000,n2=n2:7000,n3=n3:7000
      - --data=/data/raft
      - --listen=0.0.0.0:6379
      - --secret-file=/run/secrets/token
      - --metrics=0.0.0.0:9101
      - --otlp=http://collector:4318
    volumes: ["n3:/data"]
    ports: ["127.0.0.1:6383:6379"]
  prometheus:
    image: prom/prometheus:v3.12.0
    secrets: [token]
    volumes: ["./prometheus.raft.yaml:/etc/prometheus/prometheus.yml:ro"]
  grafana:
    image: grafana/grafana:12.4.2
    environment:
      GF_SECURITY_ADMIN_PASSWORD: ${CAUSET_TOKEN:?set it to a random text of at least 16 bytes}
    volumes: ["./grafana/sources.raft.yaml:/etc/grafana/provisioning/datasources/sources.yaml:ro"]
    ports: ["127.0.0.1:3000:3000"]
secrets:
  token:
    environment: CAUSET_TOKEN
volumes:
  traces:
  n1:
  n2:
  n3:
