# Validator 3 sends a valid seal only to validator 0, which decides. Validator 1 unlocks, and
# proposes another value in round 1. The attack is in ibft-malformed-seal.ts.
nodes: 4
attackers:
  - { node: 3, attack: malformed-seal }
commands:
  - { propose: a, node: 0 }
  - { propose: b, node: 1 }
opening:
  - { put: 1 }
  - { put: 0 }
  # Validators 0, 1 and 3 become prepared, and validator 0 gets three valid seals.
  - { deliver: [0, 1] }
  - { deliver: [0, 1] }
  - { deliver: [0, 3] }
  - { deliver: [0, 3] }
  - { deliver: [1, 3] }
  - { deliver: [3, 1] }
  - { deliver: [1, 0] }
  - { deliver: [1, 0] }
  - { deliver: [3, 0] }
  - { deliver: [3, 0] }
  # Validator 1 gets the seal of validator 0, and the malformed one.
  - { deliver: [0, 1] }
  - { deliver: [3, 1] }
  - { lose: all }
  - { timeout: round, node: 1 }
  - { timeout: round, node: 2 }
  - { timeout: round, node: 3 }
  - { settle: [1, 2, 3] }
