# The package as a container: docker build -t roundtable . && docker run -p 3000:3000 -p 3478:3478/udp -v roundtable:/data roundtable
# Some hosts refuse a declared volume or lack BuildKit, so this file uses neither.
FROM node:24-trixie-slim AS package
WORKDIR /sources
COPY . .
RUN npm ci && mkdir /package && npm pack --pack-destination /package

# A separate stage keeps the tarball and npm's cache out of the image.
FROM node:24-trixie-slim AS installed
COPY --from=package /package /package
RUN npm install --global --prefix /installed /package/*.tgz

FROM node:24-trixie-slim
COPY --from=installed /installed /usr/local
RUN install -d -o 1000 /data
USER 1000
# Server and validators keep their files in the folder where they are started. Mount a volume there.
WORKDIR /data
# Without a volume, a command that stores data refuses to run. On a host without a disk, set this variable to 0.
ENV ROUNDTABLE_REQUIRE_VOLUME=1
# Only a validator listens on METRICS_PORT, which its health check needs.
ENV PORT=3000 METRICS_PORT=9464
EXPOSE 3000/tcp 3478/udp
HEALTHCHECK --interval=30s --start-period=20s --timeout=10s CMD ["roundtable", "health"]
CMD ["roundtable", "start"]
