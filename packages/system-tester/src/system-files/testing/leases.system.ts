// A small lock service and two workers that run by themselves. `CASE` is a JSON object that plants one mistake.
import { createServer, get } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { acquired, defineSystem, elected, type Leader } from 'quorate/system'

export interface LeaseCase {
  readonly isElection?: boolean
  readonly leaseMs?: number
  /** The lease that the service really grants. */
  readonly realLeaseMs?: number
  readonly isUnfenced?: boolean
  readonly mistake?:
    | 'no fence'
    | 'releases any lock'
    | 'renews late'
    | 'checks first'
    | 'ignores a loss'
    | 'no act'
    | 'trusts replies'
    | 'gives up'
    | 'falling tokens'
}

const given = JSON.parse(process.env.CASE ?? '{}') as LeaseCase
const { isElection, isUnfenced = false, leaseMs = 2_000, realLeaseMs = leaseMs, mistake } = given

const isFenced =
  !isUnfenced && !['no fence', 'checks first', 'ignores a loss'].includes(mistake ?? '')

function serve(): void {
  let lease = { owner: '', endMs: 0 }
  createServer((request, response) => {
    const [, verb, owner = ''] = (request.url ?? '').split('/')
    const isFree = Date.now() >= lease.endMs
    const isOwner = lease.owner === owner && !isFree
    const isGranted = verb === 'acquire' && (isFree || isOwner)
    if (isGranted) lease = { owner, endMs: Date.now() + realLeaseMs }
    if (verb === 'release' && (isOwner || mistake === 'releases any lock')) lease.endMs = 0
    response.end(
      String(verb === 'acquire' ? isGranted : isOwner || (verb === 'write' && !isFenced)),
    )
  }).listen(8_000)
}

// A late release would otherwise fail on a connection that the service has closed meanwhile.
const options = isUnfenced ? { agent: false } : {}

function call(path: string): Promise<boolean> {
  return new Promise<string>((resolve, reject) =>
    get(`http://n0:8000/${path}`, options, (response) => resolve(text(response))).on(
      'error',
      reject,
    ),
  ).then(
    (reply) => reply === 'true',
    () => false,
  )
}

async function work(name: string): Promise<never> {
  for (;;) {
    const owner = `${name}-${Date.now()}`
    if (await call(`acquire/${owner}`)) {
      const holder = acquired()
      const write = () => call(`write/${owner}`)
      if (mistake === 'ignores a loss') await sleep(100).then(() => call(`check/${owner}`))
      if (mistake === 'checks first')
        await holder.act(async () => (await call(`check/${owner}`)) && write())
      else if (mistake !== 'no act') await holder.act(write)
      await call(`release/${owner}`)
    }
    await sleep(leaseMs / 4)
  }
}

async function campaign(name: string): Promise<void> {
  let leader: Leader | undefined
  let expiry: NodeJS.Timeout | undefined
  let hasGivenUp = false
  const stepDown = () => {
    hasGivenUp ||= mistake === 'gives up' && leader !== undefined
    leader?.steppedDown()
    leader = undefined
  }
  while (!hasGivenUp) {
    const endMs = Date.now() + leaseMs
    const isGranted = await call(`acquire/${name}`)
    clearTimeout(expiry)
    if (isGranted && !hasGivenUp && Date.now() < endMs) {
      leader ??= elected('election', mistake === 'falling tokens' ? -endMs : undefined)
      if (mistake === 'renews late') await sleep(2 * leaseMs)
      else if (mistake !== 'trusts replies') expiry = setTimeout(stepDown, endMs - Date.now())
    } else stepDown()
    await sleep(leaseMs / 4)
  }
  await sleep(3_600_000)
}

export default defineSystem({
  roles: {
    service: { start: serve },
    worker: { count: 2, start: ({ name }) => void (isElection ? campaign : work)(name) },
  },
  ...(isElection
    ? { election: { leaseMs } }
    : { lock: { leaseMs, eventuallyAcquired: true, unfenced: isUnfenced } }),
  faults: ['pause', 'partition'],
})
