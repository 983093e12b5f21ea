# README.md has the commands that build and run this image.
# If Go gets troupe from a clone or a local copy, the build cannot download it: first run "go mod vendor", and commit vendor/.
# The file has no cache mount and declares no volume, because some hosting platforms refuse them.
FROM golang:1.27 AS build
WORKDIR /src
COPY . .
# This changes no file. It fails if the generated code is out of date.
RUN CGO_ENABLED=0 GOFLAGS="-trimpath $GOFLAGS" TROUPE_GEN_CHECK=1 go generate -run "troupe gen" ./...
RUN CGO_ENABLED=0 go build -trimpath -tags timetzdata -o /out/mygame . && \
	CGO_ENABLED=0 go build -trimpath -o /out/troupe github.com/troupe-go/troupe/cmd/troupe
RUN mkdir /data

FROM scratch
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
COPY --from=build /out/ /bin/
COPY --from=build --chown=65534:65534 /data /data
USER 65534:65534
WORKDIR /data
ENV TROUPE_TO=/data/admin.sock
# A platform's own PORT replaces this default. The flag -http would override both.
ENV PORT=8080
EXPOSE 8080
# Without a shell, the server itself receives SIGTERM, and saves before it exits.
ENTRYPOINT ["/bin/mygame", "-data", "/data", "-admin-socket", "/data/admin.sock"]
