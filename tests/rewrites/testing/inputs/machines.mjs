// Small machines, each with the options of its test.
// oxlint-disable no-const-assign, typescript/only-throw-error -- these are the cases under test
import { Buffer } from 'node:buffer'

/** A machine whose command has a branch that only some calls reach. */
const tillWith = (onFraction) => ({
  machine: {
    state: { euros: 0, bids: [] },
    commands: {
      take(state, amount) {
        if (!Number.isInteger(amount)) onFraction(state, amount)
        state.euros -= amount
      },
    },
  },
  commands: { take: (random) => [random.pick([1, 2, 0.5])] },
})

class ValidationError extends TypeError {}
const SavedTypeError = TypeError
const sharedError = new RangeError('Cannot withdraw a fraction')

const rethrowing = (run) => (state) => {
  try {
    run(state)
  } catch (error) {
    state.bids.length = 0
    throw error
  }
}
const refuse = () => {
  throw new TypeError('Cannot withdraw a fraction')
}
const upgradeWith = (migrate) => ({
  machine: {
    version: 2,
    previous: { state: { euros: 1 }, commands: { count: (state) => (state.euros += 1) } },
    state: { cents: 0 },
    migrate,
    commands: { count: (state) => (state.cents += 100) },
    untilSwitch: { count: 'same arguments' },
  },
  commands: { count: () => [] },
})

export const correct = {
  'a TypeError': tillWith(refuse),
  'a TypeError without new': tillWith(() => {
    throw TypeError('Cannot withdraw a fraction')
  }),
  'a TypeError that is thrown again': tillWith(rethrowing(refuse)),
  'a TypeError under another name': tillWith(() => {
    throw new SavedTypeError('Cannot withdraw a fraction')
  }),
  'a ReferenceError': tillWith(() => {
    throw new ReferenceError('no such coin')
  }),
  'a subclass of TypeError': tillWith(() => {
    throw new ValidationError('amount.toFixed is not a function')
  }),
  'an error that was made in advance': tillWith(() => {
    throw sharedError
  }),
  'a text that sounds like one of Quorate': tillWith(() => {
    throw 'the amount is not plain data: it is a fraction'
  }),
  'an error of Node.js': tillWith((_, amount) => Buffer.from(amount)),
  'an error of the native code of Node.js': tillWith((_, amount) => new URL(amount)),
  'text that a parser refuses': tillWith((_, amount) => JSON.parse(`{${amount}`)),
  'an error of the engine that the command replaces': tillWith((_, amount) => {
    try {
      return BigInt(amount)
    } catch (cause) {
      throw new TypeError('Cannot withdraw a fraction', { cause })
    }
  }),
  'a migration with NaN as a default': upgradeWith((old) => ({
    cents: 'fee' in old ? 100 * old.fee : Number.NaN,
  })),
  'a clock without a state': {
    machine: { state: {}, commands: { ask: (_, zone) => ({ zone }) } },
    commands: { ask: () => ['UTC'] },
  },
}

export const faulty = {
  'an assignment to a constant': tillWith((state) => {
    const fee = state.euros
    // biome-ignore lint/correctness/noConstAssign: this is the machine's bug.
    fee += 1
    state.euros = fee
  }),
  'reduce of an empty array': tillWith((state) => state.bids.reduce((a, b) => Math.max(a, b))),
  'a misspelt field': tillWith((state) => state.bidz.push(1)),
  'a misspelt field whose error is thrown again': tillWith(rethrowing((state) => state.bidz.pop())),
  'a misspelt class of errors': tillWith(() => {
    throw new TipeError('a fraction')
  }),
  'an array of a fractional length': tillWith((state, amount) => (state.bids.length = amount)),
  'a recursion without end': tillWith(function down(state, amount) {
    return amount === 0 ? state.euros : 1 + down(state, amount - 1)
  }),
  'random numbers': tillWith((state) => state.bids.push(Math.random())),
  'a migration that misspells a field': upgradeWith((old) => ({ cents: 100 * old.euro })),
  'a migration that reads an optional field without a test': upgradeWith((old) => ({
    cents: old.fee ?? 0,
  })),
  'a reducer of a dictionary': {
    machine: { state: {}, commands: { add: (state, key) => ({ ...state, [key]: true }) } },
    commands: { add: () => ['a'] },
  },
  'a reducer of a list': {
    machine: { state: [], commands: { add: (state, item) => [...state, item] } },
    commands: { add: () => ['a'] },
  },
}
