#!/usr/bin/env node
// `quorate etcd` as an executable of its own, for units, images and scripts that start `etcd`.

import { fileURLToPath } from 'node:url'

const quorate = new URL('./quorate.js', import.meta.url)
process.argv.splice(1, 1, fileURLToPath(quorate), 'etcd')
await import(quorate.href)
