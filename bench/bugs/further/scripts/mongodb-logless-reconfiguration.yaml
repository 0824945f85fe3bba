# Servers 0, 1 and 2 commit a write. The leader removes servers 1 and 2 before any other server has
# the write, and servers 3 and 4 then commit another entry at its index.
nodes: 5
commands:
  - { write: a, node: 0 }
  - { command: { kind: configure, voters: [0, 2, 3, 4] }, node: 0 }
  - { command: { kind: configure, voters: [0, 3, 4] }, node: 0 }
opening:
  - { timeout: election, node: 0 }
  - { settle: all }
  - { put: 0 }
  - { settle: [0, 1, 2] }
  - { put: 1 }
  - { settle: all }
  - { put: 2 }
  - { settle: all }
  - { timeout: election, node: 3 }
  - { settle: [3, 4] }
