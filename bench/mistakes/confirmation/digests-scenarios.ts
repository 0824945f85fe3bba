import { setTimeout as sleep } from 'node:timers/promises'
import type { MistakeOf } from '../catalog.ts'
import { digestsClient } from '../digests/client.ts'
import { postJson } from '../post-json.ts'
import { eventually } from './eventually.ts'
import type { RealServer } from './real-server.ts'
import type { Launch, LaunchRedis, Scenario } from './scenario.ts'

const script = 'digests/server.ts'

export const digestsScenarios: Record<MistakeOf<'digests'>, Scenario> = {
  /** Pauses the leader until it is replaced. */
  async 'lost-lease-ignored'(launch, launchRedis) {
    const { leader, follower } = await launchDigests(launch, launchRedis)
    leader.signal('SIGSTOP')
    await eventually(6000, () => isLeader(follower))
    leader.signal('SIGCONT')
    await sleep(6000)
    return (await isLeader(leader)) && (await isLeader(follower)) ? 'two servers lead' : undefined
  },

  /** Kills the leader. Its lease outlasts a period, so a digest is due while nobody leads. */
  async 'missed-run'(launch, launchRedis) {
    const { leader, follower } = await launchDigests(launch, launchRedis)
    await leader.kill()
    await eventually(6000, () => isLeader(follower))
    const electedMs = Date.now()
    await sleep(5000)
    const overdue = await digestsClient(follower.port).overdue()
    return overdue.some((time) => time < electedMs) ? 'a digest is never built' : undefined
  },
}

async function launchDigests(launch: Launch, launchRedis: LaunchRedis) {
  const REDIS_PORT = `${(await launchRedis()).port}`
  const variables = { REDIS_PORT, LEASE_MS: '3000', PERIOD_MS: '1500' }
  const leader = await launch(script, variables)
  await eventually(5000, () => isLeader(leader))
  return { leader, follower: await launch(script, variables) }
}

function isLeader(server: RealServer): Promise<boolean> {
  return postJson(server.port, 'isLeader', {})
}
