// A candidate that handles `elected` and `error` as the example in etcd3's documentation does. The example campaigns
// again five seconds after each error. Here the test sends `campaign` instead, so that it decides the order of retries.
import type { Campaign } from 'etcd3'
import { serveCommands } from './serve-commands.ts'

const [name, port, version] = process.argv.slice(2) as [string, string, string]
const { Etcd3 } = (
  version === '1.1.0' ? await import('etcd3-1.1.0') : await import('etcd3')
) as typeof import('etcd3')

/** By default, a watch waits up to 30 s before it reconnects. 1.1.0 has another type for this option. */
const watchBackoff = { duration: 250, next: () => watchBackoff }
const faultHandling = version === '1.1.0' ? {} : { watchBackoff }
const client = new Etcd3({ hosts: `127.0.0.1:${port}`, faultHandling })
const campaigns: Campaign[] = []
/** For example, `B1 elected` means that the first campaign of the candidate B emitted `elected`. */
const events: string[] = []
let isWorking = false

const commands = {
  campaign(ttlSeconds: number): void {
    const value = `${name}${campaigns.length + 1}`
    const campaign = client.election('job', ttlSeconds).campaign(value)
    campaigns.push(campaign)
    campaign.on('elected', () => {
      isWorking = true
      events.push(`${value} elected`)
    })
    campaign.on('error', () => {
      isWorking = false
      events.push(`${value} error`)
    })
  },
  resign: () => campaigns.at(-1)?.resign(),
  state: () => ({ isWorking, events }),
  /** False while etcd is down, and until the client's circuit breaker has closed again. */
  reachesEtcd: () =>
    client
      .get('any')
      .exec()
      .then(
        () => true,
        () => false,
      ),
}
export type CandidateCommands = typeof commands
serveCommands(commands)
