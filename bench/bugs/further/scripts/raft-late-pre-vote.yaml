# Servers 0 and 1 ask for pre-votes together. Each takes its second pre-vote for a vote, and both
# commit a write at index 2.
nodes: 3
commands:
  - { write: a, node: 0 }
  - { write: b, node: 1 }
  - { write: c, node: 2 }
opening:
  - { timeout: election, node: 0 }
  - { timeout: election, node: 1 }
  - { deliver: [0, 1] }
  - { deliver: [0, 2] }
  - { deliver: [1, 0] }
  - { deliver: [1, 2] }
  # The pre-votes of server 2 start both real elections.
  - { deliver: [2, 0] }
  - { deliver: [2, 1] }
  - { deliver: [1, 0] }
  - { deliver: [0, 1] }
  - { lose: all }
  - { put: 0 }
  - { settle: [0, 2] }
  - { put: 1 }
  - { settle: [1, 2] }
  # With the fix nobody has been elected so far. A verdict needs a committed write.
  - { timeout: election, node: 2 }
  - { settle: all }
  - { timeout: election, node: 2 }
  - { settle: all }
  - { put: 2 }
  - { settle: all }
