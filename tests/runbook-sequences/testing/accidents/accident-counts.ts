import type { Setup } from '../steps.ts'

const columns = ['Raft', 'Multi-Paxos', 'replicas'] as const

function columnOf({ subject, protocol }: Setup): (typeof columns)[number] {
  if (subject === 'replicas') return 'replicas'
  return protocol === 'raft' ? 'Raft' : 'Multi-Paxos'
}

/** Counts the accidents that have happened, so that a run shows what its pass is worth. */
export class AccidentCounts {
  readonly #accidents: { description: string; column: string }[] = []

  add(setup: Setup, descriptions: readonly string[]): void {
    for (const description of descriptions)
      this.#accidents.push({ description, column: columnOf(setup) })
  }

  table(): string {
    const all = this.#accidents
    const rows = [...new Set(all.map(({ description }) => description))].sort().map((row) => {
      const found = all.filter(({ description }) => description === row)
      const cells = columns.map((name) =>
        String(found.filter(({ column }) => column === name).length).padStart(name.length),
      )
      return [...cells, row].join('  ')
    })
    return [[...columns, `accidents: ${all.length}`].join('  '), ...rows].join('\n')
  }
}
