# Only replica 0 accepts the proposal of its CAS. A read at replica 1 completes that proposal.
# Replica 0 then retries, and reports that the CAS has failed. The search fires the timer of the
# retry, because the fixed form does not set it.
nodes: 3
commands:
  - { command: { kind: cas, expected: 0, value: 1 }, node: 0 }
  - { command: { kind: read }, node: 1 }
opening:
  - { put: 0 }
  - { deliver: [0, 0] }
  - { deliver: [0, 1] }
  - { deliver: [0, 2] }
  - { deliver: [0, 0] }
  - { deliver: [1, 0] }
  # Replica 0 accepts its own proposal.
  - { deliver: [0, 0] }
  - { put: 1 }
  - { deliver: [1, 2] }
  - { settle: [0, 1], others: late }
  - { settle: all }
bounds: { timeouts: 1 }
