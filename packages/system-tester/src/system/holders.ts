/** The holder of a lock, from the moment at which it has acquired the lock. */
export interface Holder {
  /**
   * Runs an action on the resource that the lock protects, and returns its result. The action counts as accepted unless
   * it throws or returns `false`. In a test, the host may stall just before the action, as it might in a garbage
   * collection.
   */
  act<Result>(action: () => Result): Promise<Awaited<Result>>
}

/** The winner of an election. It counts as a leader until it steps down, or a fault kills its process. */
export interface Leader extends Holder {
  /** Call this when your code stops behaving as the leader. */
  steppedDown(): void
}

/** A fencing token: an integer that is higher for each later holder. etcd's clients give revisions as strings. */
export type FencingToken = number | bigint | string

/** @internal What the process of a host keeps in a global variable. */
export type HolderAgent = (kind: 'lock' | 'election', name: unknown, token: unknown) => Leader

/** @internal A program may have several copies of this module, so the agent cannot be a variable of the module. */
export const holderAgentKey = Symbol.for('quorate.holder-agent')

const outsideTest: Leader = {
  act: async <Result>(action: () => Result): Promise<Awaited<Result>> => await action(),
  steppedDown() {},
}

function holderOf(...report: Parameters<HolderAgent>): Leader {
  // oxlint-disable-next-line no-restricted-globals -- this module runs in the user's process
  const agent = Reflect.get(globalThis, holderAgentKey) as HolderAgent | undefined
  return agent ? agent(...report) : outsideTest
}

/**
 * Tells the test that this host has just acquired a lock. The system needs the member `lock`. Outside a test, this has
 * no effect.
 * @param name tells several locks apart
 * @param token give it if the resource refuses tokens that are lower than one it has seen
 */
export function acquired(name = 'lock', token?: FencingToken): Holder {
  return holderOf('lock', name, token)
}

/**
 * Tells the test that this host has just won an election. The system needs the member `election`. Outside a test, this
 * has no effect.
 * @param name tells several elections apart
 * @param token give it if the resource refuses tokens that are lower than one it has seen
 */
export function elected(name = 'election', token?: FencingToken): Leader {
  return holderOf('election', name, token)
}
