import { restoreReplica } from '@quorate/cluster'
import { expect, test } from 'vitest'
import { openReplica } from './testing/open-replica.ts'
import { copyOf, released } from './testing/released-files.ts'

interface FirstState {
  readonly files: Map<string, Buffer>
}

interface SecondState extends FirstState {
  saved: bigint
}

const firstVersion = {
  state: { files: new Map() } as FirstState,
  commands: {
    save: (state: FirstState, name: string, bytes: Buffer) => state.files.set(name, bytes).size,
  },
}

/** The machine that wrote the files. Its state has a `Buffer`, so it needs the replicas' own format. */
const machine = {
  version: 2,
  previous: firstVersion,
  migrate: ({ files }: FirstState): SecondState => ({ files, saved: BigInt(files.size) }),
  state: { files: new Map(), saved: 0n } as SecondState,
  commands: {
    save(state: SecondState, name: string, bytes: Buffer) {
      state.files.set(name, bytes)
      state.saved += 1n
      return state.saved
    },
  },
}

/** Repeats the calls that the release was given: 27 before the migration, and 25 after it. */
function expectedState(): SecondState {
  const before: FirstState = { files: new Map() }
  for (let i = 0; i < 27; i++)
    firstVersion.commands.save(before, `old ${i % 6} é`, Buffer.of(i, 255))
  const after = machine.migrate(before)
  for (let i = 0; i < 25; i++) machine.commands.save(after, `new ${i % 4}`, Buffer.of(0, i))
  return after
}

async function expectStateIn(directory: string): Promise<void> {
  const replica = await openReplica(directory, machine)
  const expected = expectedState()
  expect(await replica.read((state) => state)).toStrictEqual(expected)
  expect(await replica.get('key')).toBe('value')
  expect(await replica.run.save('later', Buffer.of(1))).toBe(expected.saved + 1n)
}

test.for(released('migrated-replica'))('%s has the state of its second version', async (file) => {
  await expectStateIn(copyOf(file))
})

test.for(released('replica.backup'))('%s is restored', async (file) => {
  const from = copyOf(file)
  const directory = `${from}.restored`
  await restoreReplica({ from, directory, machine })
  await expectStateIn(directory)
})
