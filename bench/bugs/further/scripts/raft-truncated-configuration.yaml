# Server 0 keeps the configuration {0, 1, 2} after its entry is truncated. It later forms a quorum
# with server 2, while servers 1 and 3 form one in {1, 2, 3}.
nodes: 4
commands:
  - { command: { kind: configure, voters: [0, 1, 2] }, node: 0 }
  - { command: { kind: configure, voters: [1, 2, 3] }, node: 1 }
opening:
  - { timeout: election, node: 0 }
  - { settle: all }
  - { put: 0 }
  - { lose: all }
  # The first entry of the new leader replaces the configuration entry of server 0.
  - { timeout: election, node: 1 }
  - { settle: all }
  - { put: 1 }
  - { settle: [1, 3] }
  - { timeout: election, node: 0 }
  - { settle: [0, 2] }
