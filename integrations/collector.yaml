# OpenTelemetry Collector: every span goes to causet and to Jaeger, and the logs go to causet.
receivers:
  otlp:
    protocols:
      grpc:
        endpoint: 0.0.0.0:4317
      http:
        endpoint: 0.0.0.0:4318
exporters:
  # Collectors before 0.144 call them `otlp`.
  otlp_grpc/causet:
    endpoint: causet:4317
    headers:
      authorization: Bearer ${env:CAUSET_TOKEN}
    tls:
      insecure: true
  otlp_grpc/jaeger:
    endpoint: jaeger:4317
    tls:
      insecure: true
service:
  pipelines:
    traces:
      receivers: [otlp]
      exporters: [otlp_grpc/causet, otlp_grpc/jaeger]
    logs:
      receivers: [otlp]
      exporters: [otlp_grpc/causet]
