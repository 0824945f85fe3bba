import { alteredHost, type Breakage } from './breakage.ts'

/** Hosts that break duty 1: they get time, randomness, identity or order wrong. */
export const breakagesOfDuty1: readonly Breakage[] = [
  {
    name: 'lists a node among its own peers',
    detectedBy: ['tells each node who it is, and who else is there'],
    host: alteredHost((host) => ({ peers: host.nodes })),
  },
  {
    name: 'lists the nodes in any order',
    detectedBy: ['tells each node who it is, and who else is there'],
    host: alteredHost((host) => ({ nodes: [...host.nodes].reverse() })),
  },
  {
    name: 'lets time pass in a step',
    detectedBy: ['has a monotonic clock that does not advance within a step'],
    host: alteredHost((host) => {
      let reads = 0
      return {
        now: () => {
          reads += 1
          return host.now() + reads
        },
      }
    }),
  },
  {
    name: 'fires timers early',
    detectedBy: ['fires a timer once, and not before it is due on the clock of its node'],
    host: alteredHost((host) => ({
      setTimer: (timer, delay) => host.setTimer(timer, Math.floor(delay * 0.99)),
    })),
  },
  {
    name: 'leaves a timer where it was first set',
    detectedBy: ['moves a timer that is set again'],
    host: alteredHost((host) => {
      const armed = new Set<string>()
      return {
        setTimer: (timer, delay) => {
          if (!armed.has(timer)) host.setTimer(timer, delay)
          armed.add(timer)
        },
      }
    }),
  },
  {
    name: 'cannot cancel timers',
    detectedBy: [
      'never fires a cancelled timer',
      'lets a resumed node cancel a timer that expired during the pause',
    ],
    host: alteredHost(() => ({ cancelTimer: () => {} })),
  },
  {
    name: 'accepts undeclared timers',
    detectedBy: ['refuses timers that nobody declared'],
    host: alteredHost((host) => ({
      setTimer: (timer, delay) => {
        if (timer !== 'third') host.setTimer(timer, delay)
      },
    })),
  },
  {
    name: 'gives every node the same random numbers',
    detectedBy: ['draws numbers from 0 to 1, different ones for each node'],
    host: alteredHost(() => {
      let draws = 0
      return {
        random: () => {
          draws += 1
          return (draws * 0.618) % 1
        },
      }
    }),
  },
  {
    name: 'draws from a generator without a seed',
    detectedBy: ['repeats a run by its seed'],
    host: alteredHost(() => ({ random: () => Math.random() })),
  },
  {
    name: 'accepts any signature',
    detectedBy: ['hashes with SHA-256, and prevents forged signatures'],
    host: alteredHost(() => ({ verify: () => true })),
  },
  {
    name: 'accepts any proof of work',
    detectedBy: ['mines only on request, and verifies proof of work'],
    host: alteredHost(() => ({ verifyWork: () => true })),
  },
  {
    name: 'keeps mining after stopMining',
    detectedBy: ['mines only on request, and verifies proof of work'],
    host: alteredHost(() => ({ stopMining: () => {} })),
  },
]
