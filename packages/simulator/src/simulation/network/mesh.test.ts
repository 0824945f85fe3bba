import { expect, test } from 'vitest'
import { noLink } from './connections.ts'
import { Mesh } from './mesh.ts'

test('in a mesh each node has a uniquely numbered link to every other node', () => {
  const mesh = new Mesh(4)
  const links = [0, 1, 2, 3].flatMap((from) =>
    mesh.neighboursOf(from).map((to) => mesh.linkOf(from, to)),
  )
  expect(mesh.neighboursOf(1)).toEqual([0, 2, 3])
  expect(new Set(links).size).toBe(12)
  for (const link of links) expect(link).toBeLessThan(mesh.linkNumbers)
})

test('clients have no links in the mesh', () => {
  const mesh = new Mesh(1)
  expect([mesh.neighboursOf(0), mesh.linkOf(0, 1), mesh.linkOf(1, 0)]).toEqual([[], noLink, noLink])
})
