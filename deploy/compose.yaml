# Three members for development, without TLS. Their ports are published to this machine only.
# Not tested with a container engine: see README.md.
x-member: &member
  build: .
  restart: unless-stopped
  entrypoint:
    - quorate
    - node
    - --protocol=raft
    - --nodes=node-0:2380,node-1:2380,node-2:2380
    - --bind=0.0.0.0
    - --client-port=2379
    - --allowed-hosts=node-0,node-1,node-2
    - --data=/data
    - --insecure

services:
  node-0:
    <<: *member
    command: ["--id=0"]
    ports: ["127.0.0.1:2379:2379"]
    volumes: ["node-0:/data"]
  node-1:
    <<: *member
    command: ["--id=1"]
    ports: ["127.0.0.1:2380:2379"]
    volumes: ["node-1:/data"]
  node-2:
    <<: *member
    command: ["--id=2"]
    ports: ["127.0.0.1:2381:2379"]
    volumes: ["node-2:/data"]

volumes:
  node-0:
  node-1:
  node-2:
