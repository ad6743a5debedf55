# docker build -f integrations/Dockerfile -t causet .
# With --build-arg CAUSET_RELEASES=URL, it takes the released binary of this source if there is one; see install.sh.
# With --build-arg CAUSET_SHA256=CHECKSUM too, it takes only an archive with that checksum.
FROM rust:1.100-slim-bookworm AS build
RUN apt-get update && apt-get install -y --no-install-recommends build-essential curl && rm -rf /var/lib/apt/lists/*
WORKDIR /causet
COPY . .
ARG CAUSET_RELEASES
ARG CAUSET_SHA256
# For `causet --version`, since the context has no .git.
ARG CAUSET_COMMIT
# The caches keep the compiled dependencies from one build to the next.
RUN --mount=type=cache,target=/usr/local/cargo/registry --mount=type=cache,target=/cache,sharing=locked \
    binary=$(CAUSET_CACHE=/cache bash integrations/install.sh) && mkdir /out /data && cp "$binary" /out/causet

FROM gcr.io/distroless/cc-debian12:nonroot
COPY --from=build /out/causet /usr/local/bin/causet
COPY --from=build --chown=nonroot /data /data
EXPOSE 4317 4318 4319
ENTRYPOINT ["causet"]
# Mount a file with the token that exporters must send: docker run -v "$PWD/token:/run/secrets/token:ro" causet
CMD ["collect", "--store", "/data", "--listen", "0.0.0.0", "--secret-file", "/run/secrets/token"]
