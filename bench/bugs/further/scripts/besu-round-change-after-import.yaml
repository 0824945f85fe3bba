# Validator 2 imports the block without being prepared, and its round timer expires. Validator 1
# uses that round change to justify another value. The attack is in
# besu-round-change-after-import.ts.
nodes: 4
attackers:
  - { node: 1, attack: withheld-prepare }
commands:
  - { propose: a, node: 0 }
  - { propose: b, node: 1 }
opening:
  - { put: 1 }
  - { put: 0 }
  - { settle: [0, 1, 2] }
  - { timeout: round, node: 1 }
  - { timeout: round, node: 2 }
  - { timeout: round, node: 3 }
  - { settle: [1, 3], others: late }
  # Only the validator with the bug has sent a round change.
  - { settle: [1, 2], others: late }
  - { settle: [0, 1, 3] }
