import { pluralize } from '@quorate/primitives/quantity'
import type { Protocol } from '@quorate/protocol-api'
import {
  type SummaryGroup,
  type SummaryItem,
  shortItems,
  shortText,
} from '@quorate/reports/output/summary'
import { canProve } from '../certainty-text.ts'
import type { CheckReport } from '../check-report.ts'
import type { CheckSubject } from '../check-subject.ts'
import type { Claim } from '../claim.ts'
import { whileDownText } from '../condition-text.ts'
import { provedBy, shownClaim } from '../proved-claims.ts'
import type { CheckedProperty, ReportedProperty } from '../world-report.ts'
import { hasFixedRequests, scopeText } from '../world-text.ts'

/** With more different claims than this, a summary describes them as a whole. */
const maxShownClaims = 2

/** A protocol's `sometimes` conditions are evidence, and not properties. */
export function listedProperties(
  { properties }: CheckReport,
  { protocol }: CheckSubject,
): ReportedProperty[] {
  return properties.filter(({ kind }) => kind !== 'sometimes' || !protocol)
}

/** The properties of a check without a violation: those that were proved, only tested, and not checked. */
export function propertyGroups(
  report: CheckReport,
  subject: CheckSubject,
  maxItems: number,
): SummaryGroup[] {
  const checked = listedProperties(report, subject).filter(isChecked)
  const proofs = subject.protocol
    ? claimGroups(report, subject.protocol, checked, maxItems)
    : modelGroups(report, subject, checked)
  const tested = checked.filter((one) => !proofs.some(({ properties }) => properties.includes(one)))
  const isRandom = report.simulations ?? report.deepSearch
  return [
    ...proofs.map(({ heading, properties }) => ({
      heading,
      items: properties.map((one) => heldItem(one, report, subject, true)),
    })),
    {
      heading: `Only tested, in ${isRandom ? 'random runs' : 'a search that is incomplete'}`,
      items: tested.map((one) => heldItem(one, report, subject, false)),
    },
    {
      heading: 'Not checked',
      items: hasRoomForReasons(maxItems) ? uncheckedItems(report, subject) : [],
    },
  ]
    .filter(({ items }) => items.length > 0)
    .map(({ heading, items }) => ({ heading, items: shortItems(items, maxItems) }))
}

/** Whether the summary can say why a property was not checked. With less room, it only names the property. */
export const hasRoomForReasons = (maxItems: number) => maxItems > 5

export function uncheckedItems(report: CheckReport, subject: CheckSubject): SummaryItem[] {
  return [
    ...listedProperties(report, subject)
      .filter((one) => !isChecked(one))
      .map(uncheckedItem),
    ...(report.notChecked ?? []).map((text): SummaryItem => ({ status: 'not exercised', text })),
  ]
}

export const isChecked = ({ held, examined }: CheckedProperty) => held && examined?.count !== 0

interface Proof {
  readonly heading: string
  readonly properties: readonly ReportedProperty[]
}

/** A claim is shown whole or not at all, since a part of its sentence would claim too much. */
function claimGroups(
  { claims }: CheckReport,
  protocol: Protocol,
  checked: readonly ReportedProperty[],
  maxItems: number,
): Proof[] {
  const proved = checked.filter(({ name }) => claims.some((one) => provedBy(one).includes(name)))
  const shown = coveringClaims(claims, proved).map(({ claim, properties }) => ({
    text: scopeText(protocol, claim),
    properties,
  }))
  const fits = shown.every(({ text }) => shortText(text, maxItems + 3) === text)
  const isScripted =
    claims.filter(({ conditions }) => conditions.opening).length > claims.length / 2
  if (claims.length > 1 && (shown.length > maxShownClaims || isScripted || !fits))
    return [{ heading: overviewText(claims, protocol), properties: proved }]
  return shown.map(({ text, properties }) => ({
    heading: `Proved for all runs of ${fits ? text : 'one small configuration, which --details describes'}`,
    properties,
  }))
}

/** Few claims that together prove these properties, each with the properties that no earlier one proves. */
function coveringClaims(claims: readonly Claim[], proved: readonly ReportedProperty[]) {
  const cover: { readonly claim: Claim; readonly properties: ReportedProperty[] }[] = []
  let left = proved
  while (left.length > 0) {
    const open = left
    const claim = shownClaim(
      claims.filter((one) => open.some(({ name }) => provedBy(one).includes(name))),
    ) as Claim
    const properties = open.filter(({ name }) => provedBy(claim).includes(name))
    cover.push({ claim, properties })
    left = open.filter((one) => !properties.includes(one))
  }
  return cover
}

/** Counts of claims, and no bounds, since no world has the bounds of all. */
function overviewText(claims: readonly Claim[], protocol: Protocol): string {
  const countOf = (has: (claim: Claim) => unknown) => claims.filter(has).length
  const sizes = claims.map(({ nodes }) => nodes)
  const commonSize = sizes.reduce((best, size) =>
    countOf(({ nodes }) => nodes === size) > countOf(({ nodes }) => nodes === best) ? size : best,
  )
  const facts = [
    [countOf(({ nodes }) => nodes === commonSize), 'has', 'have', pluralize(commonSize, 'node')],
    [countOf(({ conditions }) => conditions.opening), 'begins', 'begin', 'after scripted events'],
    [
      countOf((claim) => hasFixedRequests(protocol, claim)),
      'sends',
      'send',
      'requests only to fixed nodes',
    ],
    [countOf(({ bounds }) => bounds.crashes === 0), 'has', 'have', 'no crash'],
  ] as const
  const texts = facts.flatMap(([count, one, many, what]) =>
    count === 0
      ? []
      : `${count === claims.length ? 'all' : count} ${count === 1 ? one : many} ${what}`,
  )
  return `Each proved in at least one of ${claims.length} small configurations, but not in their combinations (${texts.join(', ')})`
}

function modelGroups(
  { worlds: [world] }: CheckReport,
  { worlds }: CheckSubject,
  checked: readonly ReportedProperty[],
): Proof[] {
  const isProof = world?.complete && canProve(world.certainty)
  const heading = `Proved for this model: ${worlds[0]?.what.replace(/\.$/, '')}`
  return isProof ? [{ heading, properties: checked }] : []
}

function heldItem(
  { name, kind, status, neededNodes }: ReportedProperty,
  { remarks = [] }: CheckReport,
  { protocol }: CheckSubject,
  isProved: boolean,
): SummaryItem {
  const isReachable = kind === 'liveness' && isProved
  const meaning = isReachable ? 'in that no run gets stuck, ' : ''
  const limits = [
    isReachable && 'livelock and starvation are not excluded',
    neededNodes && protocol && `not demanded ${whileDownText(neededNodes, protocol)}`,
    remarks.some(({ property }) => property === name) && 'see the remark',
  ].filter(Boolean)
  return {
    status,
    text: kind === 'sometimes' ? `possible: ${name}` : name,
    limit: limits.length > 0 ? `${meaning}but ${limits.join(', and ')}` : undefined,
  }
}

function uncheckedItem({ name: text, held, examined }: CheckedProperty): SummaryItem {
  return held
    ? { status: 'not exercised', text, limit: `since the check saw ${examined?.text}` }
    : { status: 'inconclusive', text, limit: 'since no search could decide it' }
}
