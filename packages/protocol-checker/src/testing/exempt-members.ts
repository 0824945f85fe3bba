/**
 * The members, fields and values of `defineProtocol` that no probe needs to declare, each group with its reason. A new
 * member that restricts faults, timing or sizes does not belong here: draw it, and teach the observer what it means.
 */
// biome-ignore format: a group is easier to read as a paragraph
export const exemptMembers: readonly { readonly because: string; readonly members: readonly string[] }[] = [
  {
    because: 'they are the implementation, and not its assumptions',
    members: ['node', 'checkParameters', 'fastPath', 'mutants', 'roleOf', 'leader', 'membershipOf', 'viewOf'],
  },
  {
    because: 'they say what must hold, and not under which faults',
    members: [
      'shape', 'finality', 'model', 'invariants', 'sometimes', 'monitors', 'goals', 'eventually', 'checkers', 'lemmas',
      'rateBounds', 'executedBatches',
    ],
  },
  {
    because: 'they describe the clients and their requests',
    members: ['requests', 'clients', 'proposedValues', 'commands', 'nextCommand', 'retries', 'result'],
  },
  {
    because: 'with them, the author chooses runs in addition to the derived ones, or in their place',
    members: ['worlds', 'swarmSettings', 'triggers', 'triggerSwarmSettings', 'attacks', 'brokenAssumptions'],
  },
  {
    because:
      'they apply only to chains. Elsewhere, chain-worlds.slow.test.ts and define-chain.slow.test.ts test the faults of ' +
      'a chain, and stake.test.ts tests the bound on faulty stake',
    members: [
      'family: proof-of-work', 'family: proof-of-stake', 'resilience.faultyStakeBelow', 'blockIntervalMicros',
      'safeDepth', 'chainOf', 'rewardsOf', 'hasTransaction', 'expectedHashes', 'initialHashesPerSecond',
    ],
  },
  {
    because: 'it marks a protocol that illustrates a system model, and allows the same faults as `crash`',
    members: ['family: model'],
  },
  {
    because: 'a list only names the roles that nodes take in turn, and gives them neither counts nor faults',
    members: ['roles: array'],
  },
  {
    because: 'only `compare` or a real cluster uses them',
    members: ['tuning', 'realChain', 'heightOf', 'mempoolSizeOf', 'statusOf', 'storedLogOf', 'bootstrapRecords'],
  },
  {
    because: 'they are only shown to the reader',
    members: [
      'name', 'title', 'summary', 'faults', 'synchronyNote', 'paper', 'axes', 'displayNames', 'presentation', 'narrate',
      'resilience.bound', 'resilience.note',
    ],
  },
]
