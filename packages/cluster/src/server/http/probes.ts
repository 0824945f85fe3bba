import type { OptionalService } from '../optional-service.ts'
import { type HttpCall, HttpError } from './http-call.ts'

/** etcd's checks behind each probe. `/readyz/NAME` runs one of them, and `?exclude=NAME` leaves one out. */
const checksOfProbes = {
  livez: ['serializable_read'],
  readyz: ['data_corruption', 'serializable_read', 'linearizable_read', 'non_learner'],
} as const
type Check = (typeof checksOfProbes.readyz)[number]

export function isProbe(path: string): boolean {
  return /^\/(health$|(livez|readyz)(\/|$))/.test(path)
}

/** Serves `/health`, `/livez` and `/readyz`. On a node without etcd's API, every check passes. */
export async function serveProbe(call: HttpCall, service: OptionalService): Promise<void> {
  if (call.path === '/health') return await serveHealth(call, service)
  const [, probe, ...rest] = call.path.split('/')
  const all: readonly Check[] = checksOfProbes[probe as keyof typeof checksOfProbes]
  const isSingle = rest.length > 0
  const excluded = call.query.getAll('exclude')
  const checks = all.filter((name) =>
    isSingle ? name === rest.join('/') : !excluded.includes(name),
  )
  if (isSingle && checks.length === 0)
    throw new HttpError(404, `the checks of /${probe} are ${all.join(', ')}`)
  const reasons = await Promise.all(checks.map((name) => run(name, service)))
  const reason = reasons.find(Boolean)
  const isVerbose = call.query.has('verbose')
  if (!(isSingle || isVerbose || hasEtcdProbes(service))) return replyHealth(call, reason)
  const lines = checks
    .map((name, index) =>
      reasons[index] ? `[-]${name} failed: ${reasons[index]}\n` : `[+]${name} ok\n`,
    )
    .join('')
  const text = reason ? lines : `${isVerbose ? lines : ''}ok\n`
  call.reply(reason ? 503 : 200, 'text/plain; charset=utf-8', text)
}

/** Returns why the check fails, or undefined if it passes. */
async function run(check: Check, service: OptionalService): Promise<string | undefined> {
  if (typeof service === 'string') return undefined
  switch (check) {
    case 'serializable_read':
      // The store is in memory, so a process that responds can read it.
      return undefined
    case 'linearizable_read':
      return await service.checkHealth('without alarms')
    case 'data_corruption':
      return service.alarms.includes('CORRUPT') ? 'alarm activated: CORRUPT' : undefined
    case 'non_learner':
      return service.isLearner ? 'not supported for learner' : undefined
  }
}

async function serveHealth(call: HttpCall, service: OptionalService): Promise<void> {
  const { query } = call
  const isSerializable = ['', 'true'].includes(query.get('serializable') ?? 'false')
  const unreadable = await run(isSerializable ? 'serializable_read' : 'linearizable_read', service)
  const alarms = typeof service === 'string' ? [] : service.alarms
  const alarm = alarms.find((name) => !query.getAll('exclude').includes(name))
  const reason = unreadable ?? (alarm && `ALARM ${alarm}`)
  replyHealth(call, reason ?? (hasEtcdProbes(service) ? '' : undefined))
}

function hasEtcdProbes(service: OptionalService): boolean {
  return typeof service !== 'string' && service.http.hasEtcdProbes
}

function replyHealth(call: HttpCall, reason: string | undefined): void {
  call.replyJson(reason ? 503 : 200, { health: String(!reason), reason })
}
