// Machines for real replicas. After `run.change(...call)`, a machine has the state `changed`.

const till = {
  state: { euros: 0 },
  commands: {
    change(state, amount) {
      if (!Number.isInteger(amount)) throw new TypeError('Cannot pay a fraction')
      state.euros += amount
    },
  },
}

/** The last two have none of their initial fields left. */
export const stored = {
  till: { machine: till, call: [3], changed: { euros: 3 } },
  dictionary: {
    machine: {
      state: { ann: 1 },
      commands: {
        change(state, from, to) {
          state[to] = state[from]
          delete state[from]
        },
        visit: (state) => (state.ann += 1),
      },
    },
    call: ['ann', 'bob'],
    changed: { bob: 1 },
  },
  phases: {
    machine: {
      state: { waiting: [] },
      commands: {
        change(state, winner) {
          delete state.waiting
          state.winner = winner
        },
        enter: (state, name) => state.waiting.push(name),
      },
    },
    call: ['ann'],
    changed: { winner: 'ann' },
  },
}

const tillWith = (migrate) => ({ ...till, version: 2, previous: till, migrate })

export const upgrades = {
  correct: tillWith((old) => ({
    euros: old.euros,
    tips: 'tips' in old ? 100 * old.tips : Number.NaN,
  })),
  misspelt: tillWith((old) => ({ euros: 1 * old.euro })),
}
