// The manual's rules for locks and elections, applied to every pair of holders. It shares no code with the real checker.

/** All times are in milliseconds, and no two are equal. */
export interface Grant {
  readonly host: string
  readonly name: string
  readonly token: number | undefined
  /** When the host called `acquired` or `elected`. */
  readonly reported: number
  readonly steppedDown: number
  readonly actions: readonly {
    readonly begun: number
    /** When its request reached the resource. */
    readonly arrived: number
    readonly ended: number
    readonly isAccepted: boolean
  }[]
}

export interface History {
  readonly isElection: boolean
  readonly hasFaults: boolean
  readonly grants: readonly Grant[]
}

/** The names of the properties that a history violates. */
export function naiveViolations({ isElection, hasFaults, grants }: History): string[] {
  const pairs = grants.flatMap((one) =>
    grants.filter((other) => other !== one && other.name === one.name).map((other) => [one, other]),
  ) as [Grant, Grant][]
  const rules: Record<string, (one: Grant, other: Grant) => boolean> = {
    'one holder at a time': (one, other) =>
      one.token === undefined || other.token === undefined
        ? one.reported < lastAction(other) && other.reported < lastAction(one)
        : one.token > other.token && accepted(one).some(({ ended }) => ended < lastAction(other)),
    'no fencing token is given twice': (one, other) =>
      one.host !== other.host && one.token !== undefined && one.token === other.token,
    'fencing tokens rise': (one, other) =>
      !hasFaults &&
      one.reported < other.reported &&
      (one.token ?? -Infinity) > (other.token ?? Infinity),
    'a replaced leader steps down': (one, other) =>
      isElection &&
      !hasFaults &&
      Math.min(one.steppedDown, other.steppedDown) - Math.max(one.reported, other.reported) > 1_000,
  }
  return Object.entries(rules)
    .filter(([, isBroken]) => pairs.some(([one, other]) => isBroken(one, other)))
    .map(([name]) => name)
}

function accepted({ actions }: Grant): Grant['actions'] {
  return actions.filter(({ isAccepted }) => isAccepted)
}

function lastAction(grant: Grant): number {
  return Math.max(...accepted(grant).map(({ arrived }) => arrived))
}
