# Scrutineer with the tools for Go, Python and Java. docs/install.md has the commands.
FROM debian:13 AS build
COPY . /scrutineer
RUN /scrutineer/bootstrap dist

# This is Debian 13 too, but with the newer Go that current clients of Kubernetes and etcd ask for.
# A slim image would drop /usr/share/doc, where the examples and Python's adapters are.
FROM golang:1.26-trixie
COPY --from=build /scrutineer/build/release/dist/*.deb /tmp/
RUN apt-get update \
 && apt-get install -y --no-install-recommends /tmp/*.deb python3-venv postgresql redis-server \
      openjdk-25-jdk-headless maven \
 && rm -rf /tmp/*.deb /var/lib/apt/lists

# All downloads and builds go to one folder, so that one volume keeps them between containers.
ENV XDG_CACHE_HOME=/cache \
    GOMODCACHE=/cache/go-modules \
    MAVEN_OPTS=-Dmaven.repo.local=/cache/maven \
    PATH=/cache/python/bin:$PATH \
    PYTHONPATH=/usr/share/doc/scrutineer/adapters/python

# Every check of Python needs greenlet.
RUN python3 -m venv /cache/python && pip install greenlet

WORKDIR /src
ENTRYPOINT ["scrutineer"]
