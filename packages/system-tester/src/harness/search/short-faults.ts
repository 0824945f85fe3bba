import type { Micros } from '@quorate/protocol-api'
import { between, nodeFault, targetOf, timingOf } from '../planned-faults.ts'
import { drawShutdowns, maxShutdownGapMs } from '../planned-shutdowns.ts'
import { crashKindsOf, hostsByRole, restartableHosts } from '../role-faults.ts'
import { limitMicrosOf } from '../settings.ts'
import type { TestFault } from '../test-fault.ts'
import { type Draft, type Draw, fixedLimitMicros } from './draft.ts'

// Mixed faults choose their victims at random, and may miss a role in a whole search. These runs strike every role.

const calmMicros = 1_500_000

/** Each role crashes briefly, is paused, and has its connections reset. The crashes come first, since a restart cures a stuck process. */
export function drawShortFaults(draw: Draw): Draft {
  const { settings, random } = draw
  const { randomFaults, nodeIds } = settings
  const [crash] = crashKindsOf(settings)
  const forEach = (hosts: readonly string[], faultOf: (role: string[]) => Untimed) =>
    hostsByRole(settings, hosts).map(faultOf)
  const untimed = [
    ...(crash
      ? forEach(restartableHosts(settings), (role) => ({
          ...nodeFault(crash, targetOf(role)),
          forMicros: between(random, 200, 1_500),
        }))
      : []),
    ...forEach(randomFaults.includes('pause') ? nodeIds : [], (role) => ({
      ...nodeFault('pause', targetOf([random.pick(role)])),
      forMicros: between(random, 1_500, 3_000),
    })),
    ...forEach(randomFaults.includes('reset') ? nodeIds : [], (role) => ({
      action: { kind: 'reset', target: targetOf(role) },
      forMicros: undefined,
    })),
  ]
  const neededMicros = untimed.reduce((sum, one) => sum + spanOf(one), calmMicros)
  const scale = Math.min(1, fixedLimitMicros(draw) / neededMicros)
  const scaled = (micros: Micros) => 1_000 * Math.ceil((scale * micros) / 1_000)
  let atMicros = calmMicros
  const faults = untimed.map((fault): TestFault => {
    const timing = timingOf(scaled(atMicros), fault.action.kind === 'reset' ? 'send' : undefined)
    atMicros += spanOf(fault)
    return { ...fault, ...timing, forMicros: fault.forMicros && scaled(fault.forMicros) }
  })
  return {
    faults,
    endMicros: Math.max(neededMicros, limitMicrosOf(settings)),
    plan: { watchesFirstStart: true },
  }
}

type Untimed = Pick<TestFault, 'action' | 'losesPower' | 'forMicros'>

const spanOf = ({ forMicros = 0 }: Untimed) => forMicros + calmMicros

export function drawShutdownOfEachRole(draw: Draw): Draft {
  const { settings, isRepeat, random } = draw
  const roles = isRepeat ? [] : hostsByRole(settings, restartableHosts(settings))
  const wantedMicros = Math.max(limitMicrosOf(settings), 1_000 * maxShutdownGapMs * roles.length)
  const endMicros = Math.min(wantedMicros, fixedLimitMicros(draw))
  return {
    faults: drawShutdowns(settings, 0, endMicros, random, roles),
    endMicros,
    plan: settings.randomFaults.includes('kill') ? { skipsRolesWithoutListener: true } : {},
  }
}
