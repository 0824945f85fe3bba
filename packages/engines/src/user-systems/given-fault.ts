import type { TestFault } from '@quorate/core/user-systems/harness/test-fault'
import { parseTestFault } from '@quorate/core/user-systems/index'

/**
 * Parses a fault that the user has written. The simulator's parser sees `kill:n1` as `crash:1`, and its errors say so.
 * @param roles the role of each host, if the test is of a system
 * @throws RangeError that quotes the fault as it was written
 */
export function parseGivenFault(
  spec: string,
  nodeIds: readonly string[],
  roles?: ReadonlyMap<string, string>,
): TestFault {
  try {
    return parseTestFault(spec, nodeIds)
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    const [, target] = spec.split(/[:@]/)
    const hosts = nodeIds.filter((host) => target !== undefined && roles?.get(host) === target)
    if (hosts.length > 0)
      throw new RangeError(
        `fault '${spec}': name a host instead of its role. The role ${target} has ${hosts.join(', ')}`,
      )
    const kind = /^(kill|power-loss|snapshot|transfer|remove|disk-stall)\b/.exec(spec)?.[1]
    const why = error.message
      .replace(/^fault '.*?': /s, '')
      .replace(/\b(crash|reset|pause)(?=:TARGET| has no)/g, (name) => kind ?? name)
    throw new RangeError(`fault '${spec}': ${why}`)
  }
}

/** @throws RangeError for a kind of fault or a nemesis that needs Maelstrom's messages */
export function checkFaultsOfSystem(kinds: readonly string[]): void {
  const ofMessages = kinds.find((kind) =>
    /^(duplicate|reorder|redeliver|drop|deliver|hold|repeat)$/.test(kind),
  )
  if (ofMessages)
    throw new RangeError(
      `${ofMessages} does not apply to a system, whose connections are ordered and reliable: try loss, delay or reset`,
    )
  const request = kinds.find((kind) => /^(snapshot|transfer|remove|members)$/.test(kind))
  if (request)
    throw new RangeError(
      `${request} does not apply to a system: make it a request of the system's client`,
    )
}
