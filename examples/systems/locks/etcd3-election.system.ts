// Three workers campaign in etcd3's election, and campaign again after an error.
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

        function campaign() {
          let leader: Leader | undefined
          election
            .campaign(name)
            .on('elected', () => {
              leader = elected('scheduler')
            })
            .on('error', (error) => {
              console.log(error.message)
              leader?.steppedDown()
            })
            .once('error', () => setTimeout(campaign, 1_000))
        }
        campaign()
      },
    },
  },
  election: { leaseMs: 1_000 * leaseSeconds },
})
