import { formatListedCommand } from '../experiments/scenario/command-spec.ts'
import type { ListedCommand } from '../simulation/workload/listed-commands.ts'
import {
  type Candidate,
  edited,
  type FailingRun,
  fewest,
  laterEnd,
  type Reductions,
  type Search,
  untilViolation,
} from './reduction.ts'

/**
 * Writes the protocol's own commands that the clients have drawn into the scenario. Until then, all clients draw from
 * one random stream. The removal of any fault then changes their later commands, and so the fault seems to be needed.
 */
export function* listCommands(search: Search): Reductions {
  const { plan, scenario } = search.best()
  if (plan.workload !== 'commands' || plan.commands || plan.steps || plan.clients === 0) return
  if (!(yield { scenario, recordSendings: true })) return
  const best = search.best()
  for (const list of listsOf(best)) if (yield withCommands(best, list)) return
}

/** Removes listed commands by delta debugging, and then the clients that have none left. */
export function* fewerCommands(search: Search): Reductions {
  const { commands } = search.best().plan
  if (!commands) return
  yield* fewest(search, commands, (part) => withCommands(search.best(), part))
  const { commands: left = [], clients } = search.best().plan
  const active = [...new Set(left.map(({ client }) => client))].sort((one, other) => one - other)
  if (active.length === clients) return
  const renumbered = left.map((one) => ({ ...one, client: active.indexOf(one.client) }))
  if (yield withCommands(search.best(), renumbered, active.length)) yield* untilViolation(search)
}

function withCommands(
  run: FailingRun,
  commands: readonly ListedCommand[],
  clients = run.plan.clients,
): Candidate {
  // Without a list, clients would draw their commands again.
  const changes = { clients: commands.length === 0 ? 0 : clients }
  return edited(run, { ...changes, ...laterEnd(run), commands: commands.map(formatListedCommand) })
}

/** The lists that may reproduce a run, the shortest first. */
function listsOf(run: FailingRun): ListedCommand[][] {
  const sent = sentCommands(run)
  if (run.property.name !== 'progress') return [sent]
  // A client that gives up its requests has stalled only if it keeps sending new ones.
  const drawnAfter = (micros: number) => {
    const before = sent.filter(({ atMicros }) => atMicros <= micros)
    const later = sent.filter(({ atMicros, command }) => atMicros > micros && command !== 'retry')
    const firsts = Array.from({ length: run.plan.clients }, (_, client) =>
      later.find((one) => one.client === client),
    )
    return [
      ...before,
      ...firsts.flatMap((one) => (one ? { ...one, command: 'drawn' as const } : [])),
    ]
  }
  const sinceMicros = run.property.witness?.stalled?.sinceMicros
  return sinceMicros === undefined ? [sent] : [drawnAfter(sinceMicros), sent]
}

/** What the clients sent in a run that was recorded with its journal. */
function sentCommands({ experiment: { world: simulator, clients } }: FailingRun): ListedCommand[] {
  const latest = new Map<number, { readonly sequence: number; readonly sentMicros: number }>()
  return (simulator.journal?.askings ?? []).flatMap(({ client, to, request, sentMicros }) => {
    const name = clients.commands?.nameOf(request)
    const previous = latest.get(client)
    const isRetry = previous?.sequence === request.sequence
    // A request that goes to all nodes is listed once.
    if (!name || (isRetry && previous.sentMicros === sentMicros)) return []
    latest.set(client, { sequence: request.sequence, sentMicros })
    return { client, to, command: isRetry ? 'retry' : name, atMicros: sentMicros }
  })
}
