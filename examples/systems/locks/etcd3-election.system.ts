// Three workers campaign in etcd3's election, and campaign again after an error.
// With GUARDED=1, a worker gives a campaign up after its first error.
import { defineSystem, elected, type Leader } from 'quorate/system'

const leaseSeconds = Number(process.env.LEASE_SECONDS ?? 5)

export default defineSystem({
  roles: {
    etcd: { service: 'etcd' },
    worker: {
      count: 3,
      async start({ name }) {
        // ETCD3 names another release, which is installed under an alias.
        const { Etcd3 }: typeof import('etcd3') = await import(process.env.ETCD3 ?? 'etcd3')
        const election = new Etcd3().election('scheduler', leaseSeconds)

        function run() {
          const campaign = election.campaign(name)
          let leader: Leader | undefined
          campaign.on('elected', () => {
            leader = elected('scheduler')
          })
          campaign.on('error', (error) => console.log(error.message))
          campaign.once('error', () => {
            leader?.steppedDown()
            if (process.env.GUARDED)
              campaign
                .removeAllListeners('elected')
                .resign()
                .catch(() => {})
            setTimeout(run, 1_000)
          })
        }
        run()
      },
    },
  },
  election: { leaseMs: 1_000 * leaseSeconds },
})
