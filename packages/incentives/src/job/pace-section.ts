import { lineChart } from '@quorate/reports/pages/line-chart'
import { figure, figures, type Section, table } from '@quorate/reports/pages/page'
import type { Hopping } from '@quorate/user-chains/pace/hopping'
import type { StepResponse } from '@quorate/user-chains/pace/step-response'
import { questionTexts } from './answers.ts'
import { hoppingModel, isConstant, type PaceReport, paceAnswer, paceRows } from './pace-report.ts'

/** The pace as a part of the page, with plots of the steps and of the hopping miner. */
export function paceSection(pace: PaceReport): Section {
  const { steps, hopping } = pace
  const plots = [
    ...(steps.length > 0 ? stepPlots(steps) : []),
    ...(hopping && !isConstant(hopping) ? hoppingPlots(hopping) : []),
  ]
  return {
    title: questionTexts.pace,
    text: paceAnswer(pace),
    content: figures(plots) + table('The pace', ['', 'with honest miners'], paceRows(pace)),
  }
}

function stepPlots(steps: readonly StepResponse[]): string[] {
  const plot = (
    title: string,
    label: string,
    yOf: (point: StepResponse['series'][number]) => number,
  ) =>
    plotOf(
      title,
      'The hash power doubles or halves at block 0. Each line is the mean of several runs.',
      'blocks after the step',
      label,
      steps.map(({ hashPower, series }) => ({
        name: hashPower > 1 ? 'doubles' : 'halves',
        points: series.map((point) => ({ x: point.blocks, y: yOf(point) })),
      })),
    )
  return [
    plot('The difficulty after a step', 'difficulty', ({ difficulty }) => difficulty),
    plot('The interval after a step', 'interval (s)', ({ intervalMs }) => intervalMs / 1_000),
  ]
}

function hoppingPlots({ series }: Hopping): string[] {
  const plot = (title: string, caption: string, label: string, key: 'difficulty' | 'hashPower') =>
    plotOf(title, caption, 'blocks', label, [
      { name: '', points: series.map((point) => ({ x: point.blocks, y: point[key] })) },
    ])
  return [
    plot(
      'The difficulty with a hopping miner',
      'The last blocks of one run.',
      'difficulty',
      'difficulty',
    ),
    plot('The hash power with a hopping miner', hoppingModel, 'hash power', 'hashPower'),
  ]
}

function plotOf(
  title: string,
  caption: string,
  xLabel: string,
  yLabel: string,
  lines: readonly { name: string; points: { x: number; y: number }[] }[],
): string {
  const chart = lineChart({
    title,
    caption,
    x: { label: xLabel, scale: 'linear' },
    y: { label: yLabel, scale: 'linear' },
    series: lines.map((line) => ({ ...line, style: 'curve' })),
    namesBelow: lines.length > 1,
  })
  return figure(title, caption, chart)
}
