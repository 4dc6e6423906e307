# Scrutineer for macOS and Windows; docs/install.md has the commands. No test builds this image.
FROM debian:13 AS build
COPY . /scrutineer
RUN /scrutineer/bootstrap dist

# Not debian:13-slim, which drops /usr/share/doc: the examples and Python's runtime are there.
FROM debian:13
COPY --from=build /scrutineer/build/release/dist/*.deb /tmp/
RUN apt-get update \
 && apt-get install -y --no-install-recommends /tmp/*.deb ca-certificates golang-go python3 \
      python3-greenlet \
 && rm -rf /tmp/*.deb /var/lib/apt/lists
ENV PYTHONPATH=/usr/share/doc/scrutineer/adapters/python
WORKDIR /src
ENTRYPOINT ["scrutineer"]
