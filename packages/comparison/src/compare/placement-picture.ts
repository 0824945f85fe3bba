import { durationText, percentText } from '@quorate/primitives/quantity'
import { maxOf } from '@quorate/protocol-api'
import { element, escaped } from '@quorate/reports/diagram/markup'
import { cutAtWord } from '@quorate/reports/output/text-layout'
import { figure } from '@quorate/reports/pages/page'
import type { Comparison } from '../measurements/comparison.ts'
import { type PlacedNodes, placedNodesOf, rolesText } from './placed-nodes.ts'

// A table of round trips has no coordinates, and locations that are near each other would hide each other's labels on a
// map. So each location has a row, and a line from the leader's location whose length shows the round trip.

const width = 480
const box = { width: 264, height: 50, gap: 10 }
const trunkX = 14
/** The shortest line has room for its label. */
const minLineLength = 70
const maxRows = 12
const maxMarks = 5
const maxNameLetters = 28

interface Row {
  readonly nodes: PlacedNodes
  readonly clientShare: number
  /** To the first row's location. Undefined if it was not measured. */
  readonly roundTripMs: number | undefined
}

/** The nodes and the clients of each location, and the round trips to them from the leader. */
export function placementPicture(comparison: Comparison): string {
  const leader = comparison.protocols[0]?.leader?.region
  const [first, ...others] = rowsOf(comparison, leader) as [Row, ...Row[]]
  const shown = others.slice(0, maxRows - 1)
  const maxRoundTripMs = maxOf(
    shown.map(({ roundTripMs = 0 }) => roundTripMs),
    0,
  )
  const room = width - box.width - trunkX - minLineLength
  const yOf = (index: number) => 1 + index * (box.height + box.gap)
  const lines = shown.map((row, i) => {
    const { nodes, roundTripMs } = row
    const x =
      trunkX +
      minLineLength +
      (maxRoundTripMs > 0 ? (room * (roundTripMs ?? 0)) / maxRoundTripMs : 0) -
      1
    const y = yOf(i + 1) + box.height / 2
    const hasNodes = nodes.voters + nodes.witnesses + nodes.nonVoters > 0
    return [
      element('path', {
        d: `M${trunkX} ${y}H${x}`,
        class: 'link',
        'stroke-dasharray': hasNodes ? undefined : '4 3',
      }),
      element(
        'text',
        { x: x - 6, y: y - 6, 'text-anchor': 'end', class: 'value' },
        durationText(roundTripMs ?? Number.NaN),
      ),
      boxOf(comparison, row, x, yOf(i + 1), false),
    ].join('')
  })
  const trunk = `M${trunkX} ${box.height}V${yOf(shown.length) + box.height / 2}`
  const title = 'Where the nodes and the clients are'
  const more =
    others.length > shown.length
      ? ` ${others.length - shown.length} more locations are not shown.`
      : ''
  const caption = `Each line shows the round trip from ${first.nodes.location}${leader ? ', which has the leader' : ''}.${more}`
  const content = [
    ...(shown.length > 0 ? [element('path', { d: trunk, class: 'link' })] : []),
    boxOf(comparison, first, 1, yOf(0), leader !== undefined),
    ...lines,
  ]
  const description = [first, ...shown]
    .map((row) => `${row.nodes.location}: ${contentsText(row)}`)
    .join('. ')
  const attributes = {
    viewBox: `0 0 ${width} ${yOf(shown.length + 1)}`,
    role: 'img',
    'aria-label': `${title}. ${description}.`,
  }
  return figure(title, caption, element('svg', attributes, content.join('\n')))
}

/** The leader's location, or else the one with the most nodes. Then the other locations with nodes, and then those with only clients. */
function rowsOf(comparison: Comparison, leader: string | undefined): Row[] {
  const { clientShares, roundTripsMs } = comparison.assumptions
  const placed = placedNodesOf(comparison)
  const center =
    leader ?? placed.reduce((most, one) => (one.voters > most.voters ? one : most)).location
  const onlyClients = Object.keys(clientShares)
    .filter((location) => placed.every((one) => one.location !== location))
    .map((location) => ({ location, voters: 0, witnesses: 0, nonVoters: 0 }))
  const shares = new Map(Object.entries(clientShares))
  const trips = new Map(Object.entries(roundTripsMs[center] ?? {}))
  const distanceOf = ({ nodes, roundTripMs }: Row) =>
    nodes.location === center ? -1 : (roundTripMs ?? Number.MAX_VALUE)
  return [placed, onlyClients].flatMap((group) =>
    group
      .map((nodes) => ({
        nodes,
        clientShare: shares.get(nodes.location) ?? 0,
        roundTripMs: trips.get(nodes.location),
      }))
      .sort((left, right) => distanceOf(left) - distanceOf(right)),
  )
}

function contentsText({ nodes, clientShare }: Row): string {
  const clients =
    clientShare > 0 ? `${percentText(clientShare, { significantDigits: 2 })} of clients` : ''
  const roles = nodes.voters + nodes.witnesses + nodes.nonVoters > 0 ? rolesText(nodes) : ''
  return [roles, clients].filter(Boolean).join(', ')
}

function boxOf(
  { zones = {} }: Comparison,
  row: Row,
  x: number,
  y: number,
  hasLeader: boolean,
): string {
  const { location, voters, witnesses, nonVoters } = row.nodes
  const region = Object.keys(zones).find((one) => zones[one]?.includes(location))
  const kinds = [
    ...new Array<string>(Math.min(voters, maxMarks)).fill('mark t1'),
    ...new Array<string>(Math.min(witnesses, maxMarks)).fill('mark ring'),
    ...new Array<string>(Math.min(nonVoters, maxMarks)).fill('mark t2'),
  ].slice(0, maxMarks)
  const name = region === undefined ? location : `${location} (${region})`
  const marks = kinds.map((kind, i) =>
    element('circle', { cx: x + box.width - 14 - 15 * i, cy: y + 16, r: 5.5, class: kind }),
  )
  const letters = maxNameLetters - 2 * kinds.length
  return element(
    'g',
    {},
    [
      element('title', {}, escaped(name)),
      element('rect', {
        x,
        y,
        width: box.width,
        height: box.height,
        rx: 6,
        class: hasLeader ? 'location leads' : 'location',
      }),
      element('text', { x: x + 10, y: y + 21, class: 'value' }, escaped(cutAtWord(name, letters))),
      element('text', { x: x + 10, y: y + 40 }, escaped(cutAtWord(contentsText(row), 35))),
      ...marks,
    ].join(''),
  )
}
