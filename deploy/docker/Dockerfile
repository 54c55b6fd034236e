# The image of Varpulis, made of its Debian packages; docs/guide/containers.md tells how to use it. From the root of the repository:
#   ./dev package        # or, with nothing but Docker: docker build -f deploy/docker/Dockerfile --target packages --output build/package .
#   docker build -f deploy/docker/Dockerfile -t varpulis .
# With --platform linux/arm64 the second command takes the packages for ARM. It runs none of their programs, and needs no emulator.
ARG BASE=docker.io/library/debian:12-slim
ARG MICROMAMBA=mambaorg/micromamba:2

FROM ${MICROMAMBA} AS micromamba

FROM ${BASE} AS compiler
RUN apt-get update && apt-get install --yes --no-install-recommends ca-certificates
# ./dev installs the compilers with it.
COPY --from=micromamba /bin/micromamba /usr/local/bin/
WORKDIR /source
COPY . .
RUN rm -rf build/package && ./dev package

FROM scratch AS packages
COPY --from=compiler /source/build/package/varpulis*.deb /

FROM --platform=${BUILDPLATFORM} ${BASE} AS assembly
ARG TARGETARCH
RUN apt-get update && apt-get install --yes --no-install-recommends ca-certificates
# Those of `./dev release` are in build/dist.
ARG PACKAGES=build/package
COPY ${PACKAGES}/varpulis*.deb /packages/
COPY deploy/docker/assemble deploy/docker/varpulis-health deploy/docker/varpulis-worker /scripts/
RUN /scripts/assemble /packages /image "${TARGETARCH}"

FROM scratch AS image
COPY --from=assembly /image /
LABEL org.opencontainers.image.title="Varpulis" \
      org.opencontainers.image.description="Complex event processing engine that detects patterns in event streams" \
      org.opencontainers.image.licenses="MIT OR Apache-2.0"
ENV PATH=/usr/bin TINI_SUBREAPER=1
USER 1000:1000
WORKDIR /data
VOLUME /var/lib/varpulis
# A server or a worker; metrics and probes; a coordinator.
EXPOSE 9000 9090 9100
HEALTHCHECK --interval=30s --timeout=10s --start-period=5s --retries=3 CMD ["varpulis-health"]
STOPSIGNAL SIGTERM
# The first process of a container gets only the signals that it has asked for, and inherits all orphans.
ENTRYPOINT ["tini", "--", "varpulis"]
# Docker kills 10 seconds after SIGTERM.
CMD ["server", "--bind", "0.0.0.0", "--state-dir", "/var/lib/varpulis/state", "--metrics", "--drain-timeout", "8s"]
