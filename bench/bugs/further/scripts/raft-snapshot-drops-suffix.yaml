# Server 2 acknowledges index 3, which the leader commits, and then installs the snapshot of index
# 2. Servers 1 and 2 commit another entry at index 3.
nodes: 3
commands:
  - { write: a, node: 0 }
  - { write: b, node: 0 }
opening:
  - { timeout: election, node: 0 }
  - { settle: all }
  - { put: 0 }
  - { put: 1 }
  # The leader commits index 2 with server 1, takes a snapshot, and sends it to server 2.
  - { deliver: [0, 1] }
  - { deliver: [1, 0] }
  - { timeout: heartbeat, node: 0 }
  - { settle: [0, 2] }
  - { timeout: election, node: 1 }
  - { settle: [1, 2] }
