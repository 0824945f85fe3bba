import { expect, test } from 'vitest'
import { quorate, quorateJson } from '../testing/command.ts'

type Listed = readonly { readonly name: string; readonly status: string }[]

const byName = (properties: Listed) =>
  Object.fromEntries(properties.map(({ name, status }) => [name, status]))

const jsonOf = async (words: string) =>
  JSON.parse((await quorate(...words.split(' '), '--json')).stdout)

test('run and sweep tell a property that held from one that was not exercised', async () => {
  const run = await quorateJson('run', 'raft', '--for', '1s')
  const sweep = await jsonOf('sweep raft --for 1s --runs 2 --threads 1')
  for (const properties of [run.properties, sweep.exercised])
    expect(byName(properties)).toMatchObject({
      'election safety': 'held',
      'snapshots match the log': 'not exercised',
    })
})

test('run and sweep give a violated property its status', async () => {
  const scenario = 'raft+vote-not-persisted --fault crash:all@2s+1s --for 5s'
  const run = await jsonOf(`run ${scenario} --no-shrink`)
  const sweep = await jsonOf(`sweep ${scenario} --runs 1 --threads 1`)
  const { name } = run.properties.find(({ witness }: { witness?: object }) => witness)
  for (const properties of [run.properties, sweep.exercised, sweep.points[0].properties])
    expect(byName(properties)[name]).toBe('violated')
})

test('check gives each property a status, also in each world', async () => {
  const { properties, worlds } = await jsonOf('check raft --timeouts 0')
  for (const listed of [properties, worlds[0].properties])
    expect(byName(listed).validity).toBe('not exercised')
  const broken = await jsonOf('check raft+two-votes-in-a-term --search breadth-first')
  for (const listed of [broken.properties, broken.worlds.at(-1).properties])
    expect(byName(listed)['election safety']).toBe('violated')
})
