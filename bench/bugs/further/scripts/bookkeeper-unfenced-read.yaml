# Bookie 0 stores the entry, and node 1 then fences bookies 0 and 1. The search delivers the
# remaining messages, because the read must reach bookie 2 before the add and the fence, and an
# opening cannot reorder the messages of a link.
nodes: 4
commands:
  - { propose: a, node: 0 }
  - { propose: b, node: 1 }
opening:
  - { put: 0 }
  - { put: 1 }
  - { settle: [0], others: late }
  - { timeout: recovery, node: 1 }
  - { settle: [1], others: late }
  - { deliver: [1, 0] }
  # Bookie 1 refuses the add. The answer of bookie 0 then starts the reads.
  - { deliver: [0, 1] }
  - { deliver: [0, 1] }
  - { settle: [1], others: late }
