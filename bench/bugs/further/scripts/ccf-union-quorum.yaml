# Server 0 becomes the only voter, and commits index 3 by itself. Server 1 is still in the joint
# configuration, wins an election without server 0, and overwrites that index.
nodes: 3
commands:
  - { command: { kind: configure, voters: [0] }, node: 0 }
opening:
  - { timeout: election, node: 0 }
  - { settle: all }
  - { put: 0 }
  - { deliver: [0, 1] }
  - { deliver: [1, 0] }
  - { settle: [0] }
  - { timeout: election, node: 1 }
  - { settle: [1, 2], others: late }
  - { settle: all }
