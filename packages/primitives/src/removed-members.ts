/** The members that have been removed from each kind of object, and what replaces them. */
const replacements = {
  protocol: {
    usualNodes: 'defaultNodes',
    usualParameters: 'defaultParameters',
    foundingRecords: 'bootstrapRecords',
    standIn: 'fastPath',
    beyond: 'brokenAssumptions',
    variety: 'swarmSettings',
    looks: 'presentation',
  },
  raft: {
    mayAnswerAtOnce: 'canServeLeaseRead',
    showsAll: 'hasApplied',
    askToTakeOver: 'sendTimeoutNow',
  },
  presentation: { glance: 'summary', hearsay: 'relayedOrders', tell: 'caption' },
  nodeSummary: { standing: 'status, which is leader, follower, candidate or decided' },
  messageSummary: { sense: 'kind, which is request, vote, data, response or heartbeat' },
  specification: { follow: 'beginSearch', likeness: 'equivalenceClass' },
  system: { nemeses: 'faults, and add reset to the list if it has partition' },
  experimentOptions: { mostOperations: 'maxOperations', standIn: 'fastPath' },
  shrinkOptions: { maximumEvents: 'maxEvents' },
  diagramOptions: { most: 'maxEvents' },
} as const

/**
 * Users' files are not type-checked, so a removed member would otherwise be ignored.
 * @throws RangeError that names the member and its replacement
 */
export function refuseRemovedMembers(
  kind: keyof typeof replacements,
  given: object | undefined,
): void {
  for (const [removed, replacement] of Object.entries(replacements[kind])) {
    const value = (given as { readonly [member: string]: unknown } | undefined)?.[removed]
    // JavaScript programs also write null for a member that they leave out.
    if (value !== undefined && value !== null)
      throw new RangeError(`${removed} has been removed: use ${replacement}`)
  }
}

/** Like {@link refuseRemovedMembers}, for the methods that a subclass of a built-in protocol overrides. */
export function refuseRemovedMethods(nodeClass: new (...args: never[]) => object): void {
  const { prototype } = nodeClass
  // Only a subclass of Raft has this method. Another class may use the removed names for methods of its own.
  if ('canServeLeaseRead' in prototype) refuseRemovedMembers('raft', prototype)
}
