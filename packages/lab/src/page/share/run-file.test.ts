import { emptyRecording, outlineOf } from '@quorate/lab-recorder'
import { expect, test } from 'vitest'
import { runFile, type SavedRun } from './run-file.ts'

test('neither the run’s text nor the viewer’s can end a script element', () => {
  const run: SavedRun = {
    title: '</script><!-- <b>mine</b>',
    atMicros: 0,
    event: undefined,
    outcome: undefined,
    outline: outlineOf(emptyRecording, 0),
    windows: [],
  }
  const html = runFile(run, { script: 'print("</SCRIPT><!--")', style: '' })
  expect(html.match(/<\/script|<!--|<b>/gi)).toEqual(['</script', '</script'])
  const [, json = ''] = /id="run">(.*)<\/script>/.exec(html) ?? []
  expect(JSON.parse(json).title).toBe(run.title)
})
