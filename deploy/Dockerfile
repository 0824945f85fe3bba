# Not tested with a container engine: see README.md.
FROM node:24-slim
COPY quorate-*.tgz /opt/quorate.tgz
RUN npm install --global /opt/quorate.tgz && install -d -o node -g node /data \
  && ln -s quorate-etcd /usr/local/bin/etcd
USER 1000
VOLUME /data
EXPOSE 2379 2380
ENTRYPOINT ["quorate"]
