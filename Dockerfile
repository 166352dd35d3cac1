# The full image, which runs a balancer with nginx or a backend. See docs/docker.md.
ARG BASE=docker.io/library/debian:13-slim

FROM $BASE AS build
WORKDIR /src
COPY dev ./
COPY scripts scripts
RUN ./dev setup image
COPY CMakeLists.txt CMakePresets.json ./
COPY cmake cmake
COPY src src
RUN ./dev build
COPY . .
# Another value installs Debian's security updates, without compiling again.
ARG UPDATED
RUN apt-get -q --error-on=any update && DEBIAN_FRONTEND=noninteractive apt-get -q -y --with-new-pkgs upgrade
RUN PYTHONPATH=packaging python3 -m images.full build/release /image

FROM scratch
COPY --from=build /image /
LABEL org.opencontainers.image.title=scrimplb org.opencontainers.image.licenses=MIT
ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin DOCKER_HOST=unix:///run/engine/engine.sock
VOLUME /data
EXPOSE 80 443
HEALTHCHECK --interval=10s --start-period=30s CMD ["/usr/lib/scrimplb/container/health"]
ENTRYPOINT ["/usr/lib/scrimplb/container/entrypoint"]
CMD ["balancer"]
