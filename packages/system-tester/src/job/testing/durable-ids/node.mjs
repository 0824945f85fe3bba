// Generates ids from a counter in a file, which it replaces by a rename. An argument plants a bug.
import fs from 'node:fs'
import { createInterface } from 'node:readline'

const bug = process.argv[2]

async function sync(path) {
  const file = await fs.promises.open(path)
  await file.sync()
  await file.close()
}

let self
let count = fs.existsSync('count') ? Number(fs.readFileSync('count', 'utf8')) : 0
for await (const line of createInterface({ input: process.stdin })) {
  const { src, body } = JSON.parse(line)
  self ??= body.node_id
  const fields = body.type === 'init' ? {} : { id: `${self}-${++count}` }
  const reply = () =>
    console.log(
      JSON.stringify({
        src: self,
        dest: src,
        body: { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...fields },
      }),
    )
  if (bug === 'replies-first') reply()
  fs.writeFileSync('new', String(count))
  if (bug !== 'no-sync') await sync('new')
  fs.renameSync('new', 'count')
  if (bug !== 'no-directory-sync') await sync('.')
  if (bug !== 'replies-first') reply()
  fs.appendFileSync('journal', `${count}\n`)
  if (bug === 'escapes' && count === 1) fs.symlinkSync('journal', `link-${process.pid}`)
}
