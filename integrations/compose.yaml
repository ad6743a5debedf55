#   export CAUSET_TOKEN=$(openssl rand -hex 16) && docker compose -f integrations/compose.yaml up
#
# Send spans to localhost:4317 (gRPC) or :4318 (HTTP), and open these pages. The password of both is the token.
#   http://localhost:4319    causet: violations, findings, live traffic
#   http://localhost:3000    Grafana (user admin): single traces from Jaeger, and the rates that causet counts
services:
  collector:
    image: otel/opentelemetry-collector-contrib:0.158.0
    command: ["--config=/etc/collector.yaml"]
    environment:
      CAUSET_TOKEN: ${CAUSET_TOKEN:?set it to a random text}
    volumes: ["./collector.yaml:/etc/collector.yaml:ro"]
    ports: ["127.0.0.1:4317:4317", "127.0.0.1:4318:4318"]
    depends_on: [causet, jaeger]
  causet:
    build:
      context: ..
      dockerfile: integrations/Dockerfile
    command:
      - collect
      - --store
      - /data
      - --listen=0.0.0.0
      - --allow-host=causet
      - --secret-file
      - /run/secrets/token
      - --keep=7d
    secrets: [token]
    volumes: ["traces:/data"]
    ports: ["127.0.0.1:4319:4319"]
  jaeger:
    # Later releases lack the HTTP API that Grafana's data source uses. Jaeger's own page (16686) is not published: it
    # has no password, so any web page could read it through DNS rebinding.
    image: jaegertracing/jaeger:2.20.0
  prometheus:
    image: prom/prometheus:v3.12.0
    secrets: [token]
    volumes: ["./prometheus.yaml:/etc/prometheus/prometheus.yml:ro"]
  grafana:
    image: grafana/grafana:12.4.2
    environment:
      GF_SECURITY_ADMIN_PASSWORD: ${CAUSET_TOKEN:?set it to a random text}
    volumes: ["./grafana/sources.yaml:/etc/grafana/provisioning/datasources/sources.yaml:ro"]
    ports: ["127.0.0.1:3000:3000"]
secrets:
  token:
    environment: CAUSET_TOKEN
volumes:
  traces:
