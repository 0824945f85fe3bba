import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { microsPerSecond } from '@quorate/protocol-api'
import { temporaryFolder } from '../../../packages/operating-system/src/testing/temporary-folder.ts'
import type { Request } from './requests.ts'

/** In virtual time. Without faults, that is enough for an election or a restart, whatever the seed. */
const stepSeconds = 4

/**
 * Writes a plan for `quorate test --plan` that makes these requests in order, without faults. Each request has its own
 * client, so that an action which never ends does not hold up the later requests.
 * @returns the plan's file
 */
export function writeScenarioPlan(requests: readonly Request[]): string {
  const timeLimitSeconds = (requests.length + 1) * stepSeconds
  const plan = {
    schema: 'quorate.test-plan/1',
    settings: {
      workload: 'replicas.system.mjs',
      nodeIds: ['n0', 'n1', 'n2', 'n3'],
      concurrency: requests.length,
      timeLimitSeconds,
    },
    seed: Number(process.env.QUORATE_TEST_SEED ?? 1),
    faults: [],
    endMicros: timeLimitSeconds * microsPerSecond,
    requests: requests.map(({ type, ...value }, index) => ({
      atMicros: (index + 1) * stepSeconds * microsPerSecond,
      client: index,
      f: type,
      value,
    })),
  }
  const file = join(temporaryFolder(), 'plan.json')
  writeFileSync(file, JSON.stringify(plan))
  return file
}
