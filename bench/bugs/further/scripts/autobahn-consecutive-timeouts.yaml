# Replica 0 decides in view 0. The others time out twice, and decide another value in view 2. No
# replica is Byzantine.
nodes: 4
commands:
  - { propose: a, node: 0 }
  - { propose: b, node: 2 }
opening:
  - { put: 1 }
  - { put: 0 }
  # Replicas 1 and 2 get the proposal and a prepare QC, and only replica 0 gets their commit votes.
  - { deliver: [0, 1] }
  - { deliver: [0, 1] }
  - { deliver: [0, 2] }
  - { deliver: [0, 2] }
  - { deliver: [1, 2] }
  - { deliver: [2, 1] }
  - { deliver: [1, 0] }
  - { deliver: [1, 0] }
  - { deliver: [2, 0] }
  - { deliver: [2, 0] }
  - { lose: all }
  # The others enter view 1, whose proposal is lost.
  - { timeout: view, node: 1 }
  - { timeout: view, node: 2 }
  - { timeout: view, node: 3 }
  - { deliver: [1, 2] }
  - { deliver: [3, 2] }
  - { deliver: [1, 3] }
  - { deliver: [2, 3] }
  - { deliver: [2, 1] }
  - { deliver: [3, 1] }
  - { lose: all }
  - { timeout: view, node: 1 }
  - { timeout: view, node: 2 }
  - { timeout: view, node: 3 }
  - { settle: [1, 2, 3] }
