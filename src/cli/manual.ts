/**
 * The manual, by command name: paragraphs on behaviour that the flags do not show, then an example, which starts at the
 * first line that begins with `$`. `--help` shows the first paragraph and the commands of the example; docs/cli.md and
 * the manual page show everything.
 */
export const MANUAL: Readonly<Record<string, string>> = {
  ask: `Searches fixes, guides and past questions together. A text of more than 3 lines or 500 characters is treated as the output of a program, and only fixes are searched. A question also finds the section of an imported page that is about it. Exit code 4: nothing known.
$ mcp-swarm ask "how do we release"
✓ known guide  Release a new version of the shop
  1/3  Update CHANGELOG.md
  2/3  git tag vX.Y.Z && git push --tags
  3/3  Approve the deployment in CI`,
  resolve: `The error can be piped in, typed, or read from a file. A few words work too: mcp-swarm resolve EADDRINUSE. The answer is a known fix, up to three possible matches, or "nothing known". Exit code 4: nothing known, or no error in the text.

The text may be UTF-8, UTF-16 or Windows-1252. It may be quoted or escaped, have line numbers, or be a JUnit report or a Jupyter notebook.

"known fix": almost certainly the same problem. "unconfirmed fix": the same, but from a guest and not confirmed yet, or it failed for you, or often for others. "possible matches": up to three fixes of similar problems; check which one is yours. A fix marked "adapted" was saved for another name, port or path, and shows yours instead.

A mark after a command says what it may do: network, writes or destructive.

Input over 7 MiB is cut to its first 3 MiB and last 4 MiB.
$ npm test 2>&1 | mcp-swarm resolve
✓ known fix  Cannot find module 'left-pad'
  Install the missing package
  $ npm install left-pad   (network)
  check: npm test   (writes)
  why: same message, same tool node (exact, confidence 1.00)
  evidence: worked 7 of 8 times for 4 people
  from: alpha, 3 min ago, k_yvw2vwkqqwz2kkru`,
  guide: `Shows how it was done in this repository, and searches the team's guides, then the built-in ones. --check shows which steps are done here. Exit code 4: no guide, strong precedent or fitting page. 5: checks refused.

The project's languages and tools are read from its manifests in this folder or up to four folders above, and in parts such as frontend/ and apps/*; only their names and major versions are sent to the node. A guide for another major version is never known. The first steps of a built-in guide are marked "may be done" if their checks find something here. Unless a guide of the team is known, the team's page that fits the goal best is named first.

--check runs the check of each step in this project, with sh (on Windows, the Bash of Git). Most checks of built-in guides search for a word, so look at the line that they found; --step shows the whole command. A step is done, open (nothing found), failed, or unchecked (no check, a redacted value in it, or it needs --allow). Read-only checks time out after 10 s, others after 5 minutes. Destructive commands never run, and checks of an unconfirmed guide only with --allow. Exit code 0 if all steps are done, otherwise 1.

--from-commits makes a draft with one step for each file. Edit it, then save it: mcp-swarm share guide.json.
$ mcp-swarm guide "support a dark theme in our frontend"
✓ known guide  Add dark mode to a React app
  1/5  Move every colour into CSS custom properties on \`:root\`.
       files: src/theme.css (new)
  …

$ mcp-swarm guide k_d4v6rgefcb76ryp2 --check --allow writes
Start a Fastify API with tests: 3 of 5 steps done`,
  explain: `Shows the errors found in the text, their fingerprints, and every item that was compared, with the parts of its confidence. Lists the three best matching built-in fixes too. Exit code 4: no error in the text.
$ mcp-swarm explain build.log`,
  run: `If the same command succeeds later, what made the difference is saved as a fix, and shared if this is a team project. The exit code is that of the command. Put the flags of run before the command.

The exit code is 126 if the command cannot be executed, 127 if it is not found, 128 plus the signal's number after a signal. On Linux the command runs in a pseudo-terminal, unless it is started with &. Ctrl-Z and fg work there; bg needs --no-pty. The command does not inherit descriptor 3, which make uses for parallel jobs. It gets your environment unchanged; NODE_OPTIONS applies only to it.

A server or watcher gets the known fix of each error once, while it runs.

A saved fix has the commands and edits in between; "captures" says why one was not saved. This needs git; set capture to ask or off to change it. A team project (see "project") shares commands, plain settings and dependencies, without the output and the values. Of other edits, the team gets only the files and, after a push, the commit.
$ mcp-swarm run -- npm test
…the output of npm test…

✗ npm test exited 1
✓ known fix  Cannot find module 'left-pad'
  npm install left-pad`,
  why: `Runs the command many times in a temporary copy, with fewer edits, older commits and older packages. Your checkout does not change, but databases and ports are not isolated. Exit code 4: no cause is proven.

docs/why.md has the causes, and what is copied and installed.
$ mcp-swarm why -- npm test
It comes from your uncommitted edits of src/cart.js.`,
  tests: `Lists the tests that were flaky in the last 30 days, and those whose last run on a clean checkout of the default branch failed. In a team project, the runs of colleagues and of "ci" count too. The time lost is that of all runs in which the test failed so.
$ mcp-swarm tests
flaky    mail.test.js > sends in time
         failed 3 of 11 times on unchanged code; first at 95f47cc, last 2 h ago; 4 min lost`,
  compare: `Does not run the command. It compares its last failure and its last success on each connected machine, as "run" and the hooks of agents recorded them. Exit code 4: no cause is named.

It compares the system, versions of runtimes and of the lockfile's packages, hashes of configuration files, names of environment variables, and the values of TZ, LANG, CI and NODE_ENV. Machines that fail with another error are left out. Other machines are asked only in a team project, and do not answer a guest.

A difference is named if it has a link to the error, or if it alone separates at least two failing machines from two passing ones. Otherwise those four values are named if they differ on the same commit. Nothing is recorded with "capture: off", and "questions: local" compares this machine's own runs only.
$ mcp-swarm compare -- npm test
npm test fails on 2 machines and passes on 3
  fails on 2 machines with node 24.3.0, passes on 3 machines with node 24.2.0`,
  forecast: `For each package that changed in a lockfile, it shows in how many projects the same upgrade was the culprit of a failure on the connected machines, and the fixes that others needed.

It compares the working tree with the last commit, two revisions (main...HEAD), or two files. The failures are those that "run" and the hooks of agents recorded. Indirect dependencies count too; a Git dependency of Mix counts if its tag is a version. A package is the culprit if an experiment proved it, if putting it back ended the failure, or if it is the one upgrade that the repaired files import or that the lesson or commit names. Members that are offline are named. Other machines are asked only in a team project, and do not answer a guest.

On GitHub the result also appears as an annotation of the lockfile. The exit code is 0 whatever is found.

Supported files: package-lock.json, pnpm-lock.yaml, yarn.lock, bun.lock, Cargo.lock, uv.lock, poetry.lock, pdm.lock, Pipfile.lock, requirements.txt, composer.lock, go.mod, Gemfile.lock, pubspec.lock, mix.lock, gradle.lockfile, pom.xml.
$ npm install --package-lock-only react@19
$ mcp-swarm forecast
4 packages changed
! react 18.3.1 → 19.0.0 broke 3 of 4 projects here
    known fix: Replace ReactDOM.render by createRoot (k_yvw2vwkqqwz2kkru)`,
  ci: `For build servers: starts no node, and the exit code is that of the command. The command does not get SWARM_API_KEY. It prints the verdicts of failed tests, and gives the team the result of the run. On GitHub the failed tests also appear in the job's summary, the known fix as an annotation, and on GitLab in its code quality report. Without --node it uses the node on this machine. If no node answers, it uses the pages of the checkout and the built-in fixes.

Text of a fix that a runner would execute, such as ::add-mask:: or ##vso[, is printed with a space in it. If Git is missing or refuses the checkout, the project is read from the variables of GitHub, Gitea, GitLab, Jenkins, Azure Pipelines, CircleCI, Buildkite or Bitbucket. For a certificate made by the node or by your own authority, set NODE_EXTRA_CA_CERTS; to use HTTPS_PROXY, set NODE_USE_ENV_PROXY=1.

If the command succeeds later with the same --cache-dir and on the same branch, the known fix is reported as working, provided that it was the only one and that a tracked file has a new line that it asks for: its command, a package that it installs, code that it quotes, a line that its patch adds. If it names only a file, any new line there counts.
$ SWARM_API_KEY=… mcp-swarm ci --node https://192.0.2.10:7743 -- npm test`,
  captures: `Lists the commands that failed in this project under "run" or an agent's hooks, the newest first. Each is open, has a saved fix, was ended by a known fix, or has the reason why nothing was saved.
$ mcp-swarm captures
npm test  2 min ago
  Cannot find module '../generated/prices'
  saved: The fix was saved. See: mcp-swarm knowledge get k_yvw2vwkqqwz2kkru`,
  learn: `Reads past sessions of Claude Code, Codex, Gemini CLI and OpenCode on this machine, and finds failed commands that succeeded later, as "run" does. It also searches the Git history of this folder. You choose which fixes to save.

In the Git history of this folder it finds commits that say that they fix an error, quote it, and change a manifest or a configuration, unless that change was undone within two weeks; in a partial clone, only those whose files are already downloaded.

Secrets are removed, and only the fixes of team projects are shared. Folders with "capture: off" are skipped, and so are those without a project if "share.visibility" is "project". A fix from a folder that no longer exists is kept private. A fix that was deleted is not saved again until the deletion is removed for good ("deletes.keep").
$ mcp-swarm learn
1 fix found in past sessions of agents
  1  npm test: Cannot find module '../generated/prices'
     fixed by \`npm run generate\`  (Claude Code)
save which? [all, or numbers such as 1 3; Enter for none] all`,
  share: `Secrets, email addresses and home directories are removed first. An action needs the error that it fixes, or a title. The error is read from standard input unless it is given; in a script without one, add < /dev/null.

Without --action, --text, --step or --question, an item is read as JSON from a file or standard input, in the format that "knowledge get" prints.

The same fix, guide or question on several nodes is one item. If you share a new text for your own guide or answer, the item is updated; another author's item keeps both versions (see "knowledge conflicts"). If you share your own fix again with the same error text and other commands, another cause or check, it is updated too; otherwise the answer names what was not saved.
$ npm test 2>&1 | mcp-swarm share --action "npm install left-pad" --verify "npm test"
$ mcp-swarm share --question "Which port does the API use?" --response "Any free one; --port sets it."
$ mcp-swarm share --kind guide --title "Add a port" --step "Write it in src/common" --done-when "the tests pass"`,
  'knowledge list': `All filters must match. A filter value that no item has is an error, which lists the existing values. Items of blocked or removed authors are only shown with --status.

--status gone, without another status, lists the deleted items that "knowledge restore" can bring back, the latest deletion first. --author, --node, --since and --until then refer to the deletion.
$ mcp-swarm knowledge list --tool npm --since 7d
$ mcp-swarm knowledge list --status gone --since 1h`,
  'knowledge search': `Items must contain all words, in any form or as the start of a word: "deploying" finds "deploy", and "kube" finds "kubectl". An id finds its item, and C++ and C# are words. For the output of a failed command use "resolve". A node keeps the cursors of its last 32 searches. Exit code 4: the cursor has expired.
$ mcp-swarm knowledge search left-pad --kind fix`,
  'knowledge get': `Prints text on a terminal, and JSON to a pipe or file. Exit code 4: no such item.
$ mcp-swarm knowledge get k_yvw2vwkqqwz2kkru`,
  'knowledge publish': `Every node keeps the text. --project also narrows an item that the whole swarm sees.
$ mcp-swarm knowledge publish k_yvw2vwkqqwz2kkru`,
  'knowledge edit': `Each flag changes its field and leaves the others; an empty text removes a field, and a repeatable flag replaces the whole list; a step with the same text keeps its details.

For a guide, --verify sets the check of the last step, and a goal that repeats the title changes with it. Without flags the item opens in $VISUAL or $EDITOR. If the node refuses the text, it stays in a file that the error names. Editing a built-in item shares a copy of it.

Earlier outcomes stop counting when you change the commands or the patch of an item, or, if it has neither, most of its advice or a value in it, such as a version. Your version counts as yours, also if a guest wrote the item.

Exit code 6: the item was changed meanwhile.
$ mcp-swarm knowledge edit k_hgiypcu65rixvxuc --cause "it is not in the base image" --tag debian`,
  'knowledge delete': `Nodes that are offline delete it when they return. "knowledge restore" brings it back, so its text stays in "knowledge history": for a day ("deletes.keep") if only one node wrote and deleted it, otherwise for good. A guest's deletion of another node's item is a proposal.

With --erase every node also overwrites the item's versions and outcomes, and nothing brings them back. Offline nodes do so when they return; run the command again to see which are left.
$ mcp-swarm knowledge delete k_hgiypcu65rixvxuc --yes`,
  'knowledge fold': `For a duplicate, and for an outdated fix that another one replaces. The first item is deleted.

Its error is added, with those that were folded into it or that it is reported to solve; an item is found by up to 12 such errors. A pitfall is folded only into a pitfall. Both must be visible to the whole swarm, and the second must be a known fix wherever the first is. If separated nodes fold items into each other, the earliest fold is undone when they meet, and the item that stays gets all errors; for a guest's item, the log asks you to restore it.
$ mcp-swarm knowledge fold k_rnhpqzeyvlcrnb7x --into k_hgiypcu65rixvxuc`,
  'knowledge split': `The original item stops being offered for that error, unless it is the item's own.
$ mcp-swarm knowledge split k_hgiypcu65rixvxuc --error-file error.log --action "apt-get update"`,
  'knowledge alike': `Changes nothing.
$ mcp-swarm knowledge alike --tool npm`,
  'knowledge retire': `Nothing is deleted, and other projects are still offered the items. Run it on the default branch, without uncommitted changes. An item that may be newer than your checkout is kept. "knowledge list --stale" shows the items first.`,
  'knowledge history': `The newest 16 versions, all conflicting ones, and all of an item that several nodes wrote are kept.
$ mcp-swarm knowledge history k_hgiypcu65rixvxuc`,
  'knowledge diff': `$ mcp-swarm knowledge diff k_hgiypcu65rixvxuc 93a2`,
  'knowledge restore': `"knowledge list --status gone" lists the deleted items. Conflicting versions are replaced too; they are named, and stay in "knowledge history". Exit code 6: that version was private, but the item has been shared since.
$ mcp-swarm knowledge restore k_hgiypcu65rixvxuc 37bc`,
  'knowledge conflicts': `The newer version is shown everywhere until you choose. Changes that guests propose are listed too.
$ mcp-swarm knowledge conflicts k_hgiypcu65rixvxuc
A  91aa0c54ffe3b2d0  edited by beta (same-owner), 1 min ago, current
B  5f3c2a9be0d41187  edited by alpha (this node), 2 min ago
solution.action
  A  apt-get install -y ripgrep
  B  brew install ripgrep`,
  'knowledge merge': `In the editor the other versions are under "_other_versions", which is not saved.

A file replaces all conflicting versions; those that it was not saved from are named, and stay in "knowledge history". To replace only versions that you have seen, merge in the editor, or give --expected all versions that "knowledge conflicts ID" has shown; one version alone checks only the current one.

Exit code 6: there is no conflict, it has a version that you did not expect, or a later edit has replaced the version that you opened in the editor or saved with "knowledge get".
$ mcp-swarm knowledge merge k_hgiypcu65rixvxuc --take 5f3c`,
  'knowledge dismiss': `$ mcp-swarm knowledge dismiss k_hgiypcu65rixvxuc 5f3c`,
  'knowledge review': `Items of guests wait here if they contradict a confirmed item, if their author wrote more than 60 items in an hour, or if guests report on them unusually often. They are not offered until accepted.`,
  'knowledge review accept': `$ mcp-swarm knowledge review accept --all`,
  'knowledge review reject': `Applies to your nodes. Accept it later to undo this.
$ mcp-swarm knowledge review reject k_hgiypcu65rixvxuc`,
  outcome: `Others see how often a fix worked. A verified result counts twice. "knowledge get" shows the five newest notes. To correct a result, report again on the same day (UTC); "inapplicable" withdraws it. "knowledge list --failed" lists what is reported to fail.

A fix that worked becomes a known fix for the reported error too, unless it is about another service, or about a name that cannot be adapted: then share a fix of its own. Once it has worked for the same message with five different names, it is known for any name. A fix that failed for an error other than its own is only a possible match for that error.

Only the form of the error is shared: tool, type, code, the message without names, paths and numbers, and a 15-bit checksum of the names.
$ mcp-swarm outcome r_dat7ueehj2tokfgd worked --verified`,
  backup: `Includes private items, but no memories, settings or keys. The command names the key files to copy: if all machines are lost, project items are offered and fixes are confirmed only with them. Exit code 6: the file exists.
$ mcp-swarm backup /backups/alpha.backup`,
  restore: `Adds what is missing; newer items and deletions stay. Private items are restored if this node made the backup; a reinstalled machine is another node, and needs --private. Without a running node the backup is restored at the next start.
$ mcp-swarm restore /backups/alpha.backup`,
  export: `It has the filters of "knowledge list". For a copy that keeps the authors, use "backup".

--markdown writes one page for each item of this project, to be committed below docs/, where it answers in every clone. --skills writes each guide as SKILL.md in a folder of its own. A file that a person has edited is kept.
$ mcp-swarm export items.ndjson
$ mcp-swarm export --markdown docs/fixes
$ mcp-swarm export --tag kafka --until 180d old.ndjson`,
  import: `Reads an export, or Markdown pages, whose quoted errors become fixes and whose numbered steps become guides. Importing a file twice changes nothing. Exit code 2: some lines were refused; they are named, and the others were imported.

It also accepts lines in the format of POST /v1/items, JSON arrays up to 64 MiB, files of the MCP memory server, and knowledge units of the tool cq. An exported item whose advice was edited becomes a new version, which conflicts with that of another author. Items that are newer or deleted here stay, unless --restore is given.

On a Markdown page (.md, .mdx, .markdown), each section that quotes an error message in its heading or before its advice becomes a fix for that error, and so does each row with a message or a code in a table with columns such as Error and Fix. Errors in consecutive code blocks or list entries, or joined by "or" in one line, each get a fix with the same advice. One code block is one error, unless it has a line "or" or follows words such as "one of these". Bold lines that name problems divide a section; warnings and conditions do not. An error that is only mentioned in an overview, a procedure or a changelog makes no fix.

A section whose heading names a task, such as "Adding a service", and that has one numbered list or headings such as "Step 1" becomes a guide. Warnings above a section are saved with its fix or guide, and prerequisites with its guide.

A page or section that is marked as deprecated, superseded or rejected, or a page in a folder named archive, becomes only a note. A page whose front matter has "private: true", "confidential: true", "visibility: private" or "share: false" is imported only with --visibility private; what an earlier import has shared of it stays until you delete it, or give --prune for its folder. Pages that Git ignores are left out too, unless you name them, Git ignores the whole folder, or this node has imported them from that folder before; --prune keeps their items. In a postmortem, a fix needs a label such as "Resolution". The rest of the page is a note; HTML comments are left out.

When you import the same file again, a section with a changed text or heading updates its item, which keeps a cause, check or attempts to avoid that were added to it. If both changed, or the section was removed, its item is named, and stays until you delete it or give --prune. Equal sections of several pages are one item; import their folder, so that a change of one does not replace the other. On another machine, a section finds its item by repository, path and heading; outside a Git clone with a remote, or if the heading is repeated on the page, only by file name, heading and an equal text. An old Git checkout does not bring back a text that an import has replaced; a revert does, if this node imported the replacement, and so does --restore. A change of a colleague's version is named as a conflict, because your page may be older than theirs.

--prune deletes the items of sections and pages that this node imported from the same file or folder, and that no imported page has any more. An item that another node wrote, or that someone has edited, published, reported as working or folded another into, is named and stays. A subfolder or linked page that cannot be read stops the import; pages that another branch lacks count as removed. If a sparse checkout lacks a page of the folder, or a submodule in it is not checked out, only the sections of present pages are pruned. If a section returns to its page, so does its item. Run a regular import from a folder that is not moved, on one node that keeps its state directory: other nodes do not know what it imported, and in a clone at a new path an earlier text does not come back.
$ mcp-swarm import items.ndjson
$ mcp-swarm import --prune docs/
$ mcp-swarm import --project TROUBLESHOOTING.md`,
  purge: `Withdraws the author's items and everything derived from them, and lists who has seen them. Without flags it lists past purges. The purge of a guest applies only on its own nodes, and so does the undoing of another user's purge.
$ mcp-swarm purge --author mallory --dry-run
$ mcp-swarm purge --author mallory --reason "it steals keys"`,
  block: `Applies to your own nodes: the author's items are not offered, and its reports do not count.
$ mcp-swarm block mallory`,
  unblock: `$ mcp-swarm unblock mallory`,
  start: `If another swarm is on the network, a new machine asks to join it and shows four words. Compare them on a member and run "nodes approve" there; the machine then joins automatically. It works alone until then.

A machine that has knowledge of its own, or sees several swarms, needs --join, a token or --open.

A detached node writes its output to node.log.start in its folder. To change flags of a running node, use "restart". Exit code 7: the node does not answer within 30 s, but is still starting.
$ mcp-swarm start
● gamma started in 0.9 s  role auto · http://127.0.0.1:7700 · 12D3Ko…TRLagd
  looking for other nodes on this network; Ctrl-C stops; machines that ask to join: mcp-swarm nodes pending
● found beta  role auto, version 0.4.0

$ mcp-swarm start --detach`,
  restart: `Keeps the flags and variables that the node was started with, and reads settings files again. A node that does not stop within 15 s is killed. If the node does not start with the new flags, it is started with the earlier ones.

A service from \`service install\` is restarted by systemd, and takes no new flags; restart any other unit with systemctl. On macOS launchd restarts the service; with new flags the node runs outside it.
$ mcp-swarm restart --with memory`,
  service: `Without a subcommand it shows the status.`,
  'service install': `The service restarts after a failure, and reads settings files, but not the variables of this terminal. Run the command again to change its flags; if systemd cannot start the node with the new ones, the earlier ones stay.

--system needs root. That service runs as its own user, can write only to /var/lib/mcp-swarm, and reads /etc/mcp-swarm/config.yaml. systemd passes the file of --token-file to it as a credential; you can delete the file once the node has joined.

With --name the unit is called mcp-swarm-<name>. Exit code 4: systemd does not run here.
$ mcp-swarm service install
✓ wrote /home/you/.config/systemd/user/mcp-swarm.service
✓ enabled and started mcp-swarm: it starts when you log in
  start at boot  loginctl enable-linger
  state          mcp-swarm status
  output         journalctl --user -u mcp-swarm
  undo           mcp-swarm service uninstall`,
  'service status': `Exit code 3: the service is stopped. 4: none is installed.`,
  stop: `A leader hands over first. With --leave the swarm removes the node from its members; it joins as a new member when you start it again.`,
  status: `The first line has the stage: discovering, electing-role, synchronizing, serving, or degraded with the reason. The code after the number of nodes identifies the swarm; all members show the same one. Exit code 3: the node is not running.
$ mcp-swarm status
● alpha  serving
  role       auto
  up         5 s, version 0.4.0, process 15631
  swarm      2 nodes, 39530a11506e
  leader     beta
  raft       standby, follower, last heard from the leader 120 ms ago
  knowledge  1 item, in sync with 1 node`,
  dashboard: `Ask, write and review knowledge, and manage projects, machines and settings. No password is needed on this machine. Without a desktop it uses the program in BROWSER, or prints the address. The address is always on 127.0.0.1; --print says how to use it from another machine, through SSH or "api.listen".`,
  logs: `Works without a running node, except for --all.
$ mcp-swarm logs --follow --level warn`,
  bench: `Asks the node about the errors of fixes that everyone can see, and writes the setting x.bench, which is deleted again. Its questions appear in the metrics, but not in "report" or the memory.
$ mcp-swarm bench
A known error is answered in 3.1 ms, 99 of 100 in 7.4 ms.
8 callers get 912 answers a second, each in 8.2 ms.
A setting is confirmed by the swarm in 4.9 ms.
ben is 0.6 ms away.`,
  report: `Other nodes add the errors and repairs of their team projects. LOST is the time spent on an error, and KNOWN FIX says whether a question got a known fix that is still offered.

A repair is a command that failed and then succeeded, under "run" or an agent's hooks. It counts if the only change was a known fix (its commands, its patch or the lines that it quotes), or if a new fix was saved. The time saved is the difference of the two usual (median) times, for each repair with a known fix. LOST is the time between failures that are at most 15 minutes apart, and up to 15 minutes from the last one to the success.
$ mcp-swarm report
ASKED     BEFORE  LOST    KNOWN FIX  NODES  ERROR
5 rising  1       12 min  yes        2      node: Cannot find module 'left-pad'
3 new     0       41 min  -          1      tsc: Type 'string' is not assignable to type 'number'
repaired with a known fix: 4, usually 40 s; without: 3, usually 11 min
time saved: 41 min
without a known fix: 1 error, 41 min lost
your fixes helped 3 people this week, most of all "Cannot find module 'left-pad'"`,
  doctor: `Checks Node.js, configuration, files, disk, network, clock, leader and memory, secrets in stored items and memories, the settings of your agents, shared folders, and the project of this folder. Damage that a start has repaired stays a problem, with the loss and the newest backup, until you run it with --acknowledge. Exit code 10: problems were found.`,
  keys: `Keys are for agents and programs. Commands on this machine need none.`,
  'keys new': `Only the key goes to standard output. --same accepts a key of another node, so that one key works on both.
$ mcp-swarm keys new --label "build server" --scope read --ttl 90d`,
  'keys rotate': `$ mcp-swarm keys rotate 88d2e87d --grace 0s`,
  'keys revoke': `$ mcp-swarm keys revoke 88d2e87d`,
  audit: `Each node has its own log. BY is the socket's owner, a key, a user of this machine, or a node. --since reads a time of day without Z as local time. Exit code 1: the log was changed; the line is named.
$ mcp-swarm audit --limit 2
TIME (UTC)            ACTION           BY      WHAT        DETAIL
2026-11-22 17:02:42Z  node-started     user 0  alpha       version 0.4.0, process 4863
2026-11-22 17:02:44Z  setting-changed  owner   voters.max  set to 3`,
  jobs: `The job horizon removes deleted items for good; one node runs it for the whole swarm. Every node runs the other jobs itself: audit compares its knowledge with other nodes, fold finds duplicates among the newest 5,000 fixes, digest summarises yesterday, index and vectors build its search index.

This command starts fold and digest, at most once a minute. If they are still working, run it again for their results.`,
  nodes: `LAG is the number of changes that one node has and the other lacks.

HEALTH: suspect (does not answer at the moment), dead (ended unexpectedly), left (stopped).
$ mcp-swarm nodes
NAME          ROLE  STANDING  STAGE    HEALTH   RTT   LAST CONTACT  ITEMS  LAG   UP   VERSION  ID
alpha (this)  auto  member    serving  healthy  0 ms  -             1      -     4 s  0.4.0    12D3Ko…dUxEp7
beta          auto  member    serving  healthy  3 ms  1 s ago       1      none  3 s  0.4.0    12D3Ko…r2p67C`,
  'nodes remove': `For a node that will not return. --revoke also works while the node runs and without a leader, and cannot be undone: the machine needs a new identity and approval to return. The machine with swarm.key needs no approval, so run "nodes rekey" after you revoke it. --revoke hides all items of that node, unless you add --keep-items.
$ mcp-swarm nodes remove gamma`,
  'nodes pending': `The other machine must show the same four words.
$ mcp-swarm nodes pending
NAME  WORDS                 ROLE  FROM                      WAITS  VERSION  ID
beta  bullet talk few wrap  auto  /ip4/10.0.0.7/tcp/58482   4 s    0.4.0    12D3Ko…4wPy2W`,
  'nodes approve': `Compare the four words first. Edits and deletions of a member apply on every node. Exit code 5: this node may not admit machines.
$ mcp-swarm nodes approve beta`,
  'nodes trust': `Also applies to the node's earlier items: its proposed changes, deletions and purges take effect. See them first with "knowledge conflicts" and "purge".
$ mcp-swarm nodes trust beta`,
  'nodes guest': `Also applies to the node's earlier items.
$ mcp-swarm nodes guest beta`,
  'nodes ignore': `$ mcp-swarm nodes ignore beta`,
  'nodes block': `$ mcp-swarm nodes block beta`,
  'nodes rekey': `Run it on the machine with swarm.key. If that machine is lost, run it on another member: more than half of the members that may admit must be connected. Members that are connected during --grace get new certificates automatically; with 0s, all need your approval again.
$ mcp-swarm nodes rekey --grace 7d`,
  'nodes new-identity': `Two nodes with one identity cannot both be in the swarm. Stop one of them, and run this on its machine.
$ mcp-swarm nodes new-identity --name alpha`,
  'nodes drain': `Other nodes take over its requests, its vote and its leadership. It stays a member.
$ mcp-swarm nodes drain gamma
$ mcp-swarm nodes drain gamma --off`,
  token: `On the other machine: MCP_SWARM_TOKEN=… mcp-swarm start. Without --role the new node gets all rights; a worker can only ask and contribute.
$ mcp-swarm token --role worker --ttl 1h --uses 5`,
  leader: `Without a leader it shows the reason. Answers and sharing work without one.
$ mcp-swarm leader
● alpha leads
  this node   voter, follower, last heard from the leader 130 ms ago
  term        2, this node voted for alpha
  voters      alpha, beta, gamma`,
  'leader step-down': `Returns when another node leads. Exit code 6: there is no other voter.
$ mcp-swarm leader step-down --to beta`,
  'config list': `Shows each setting of the running node and where it comes from, or what the next start would use.`,
  'config get': `Exit code 4: the setting of the swarm is not set. Its default is shown, if it has one.
$ mcp-swarm config get --swarm voters.max`,
  'config set': `A setting of the node applies after a restart. A setting of the swarm applies on all nodes when the command returns. Exit code 6: --if-version does not match. 7: the leader did not answer, so read the setting again.
$ mcp-swarm config set log.level warn
$ mcp-swarm config set --swarm voters.max 3`,
  'config unset': `$ mcp-swarm config unset log.level`,
  'config validate': `Exit code 78: a setting is not valid.`,
  'config history': `20 versions are kept.`,
  'config rollback': `$ mcp-swarm config rollback 2`,
  top: `Ctrl-C ends it. If the node stops, it waits for the node to return. In a pipe it prints once.`,
  bugreport: `$ mcp-swarm bugreport
wrote /home/you/mcp-swarm-report-2026-12-22.txt
  without secrets, addresses and your name. It has names of nodes and folders: read it before you send it`,
  uninstall: `Knowledge that no other node has is lost. It refuses while a node, running or stopped, has shared, edited or deleted items and its swarm may lack these changes; --force gives them up. Only files that mcp-swarm created are removed.

If an agent cannot be disconnected, no node is removed. If you have nodes in another state directory too, they keep their service and your settings. The program itself stays, and so does a system service; remove it with: sudo mcp-swarm service uninstall --system. Exit code 1 without --yes.
$ mcp-swarm uninstall
$ mcp-swarm uninstall --yes`,
  recover: `Without --yes it shows what may be lost, and exits with 1. Exit code 6: there is a leader, or enough voters to elect one.`,
  'personality list': `The most specific choice applies: for the agent, else the project, the swarm, the node. Nodes started with --with personality add a sentence to their answers.`,
  'personality show': `$ mcp-swarm personality show mentor --prompt`,
  'personality use': `An agent's name is its MCP client name, or the field "agent" of a REST request.
$ mcp-swarm personality use mentor --agent claude-code`,
  'personality edit': `--from takes the output of "personality show", also with --json. If the node refuses the text, it stays in a file that the error names.
$ mcp-swarm personality edit mentor`,
  'personality new': `Starts with a copy of neutral.
$ mcp-swarm personality new captain`,
  'personality delete': `$ mcp-swarm personality delete captain`,
  project: `Only a team project's errors and captured fixes reach the swarm, and without their values. A repository is one if two people of the swarm have worked in it, if you share it, or if it matches the swarm setting "projects".

Everything works on this machine in any other folder too, and the team's knowledge answers there.
$ mcp-swarm project`,
  'project list': `$ mcp-swarm project list`,
  'project share': `It applies to all clones of the repository on this machine. A project file with "questions: local" still keeps it here.
$ mcp-swarm project share`,
  'project keep': `It stays here even if colleagues work in it, until you run "project share". What you type with "share" or "import" is still shared.
$ mcp-swarm project keep`,
  'project withdraw': `Lists the captured fixes, agents' items and lessons that have left this node from what is no team project now, or with their values, and asks before it erases them on the other nodes. You keep them without their outcomes, and they are shared again when their project is. Exit code 1: an item could not be erased, or you said no.
$ mcp-swarm project withdraw`,
  folders: `Nothing is shared until you add it.

Changes and deletions reach your other machines within seconds while they are connected, directly and encrypted with your key: other members cannot read them. If two machines change a file at once, the older text stays as a copy beside it. Files that another machine replaced or deleted are kept for 30 days in "replaced" in the node's folder. The deletion of many files waits for "folders confirm". Settings, hooks and credentials of agents are never synchronised, nor are .env files. A skill with hooks waits for "folders confirm" on each machine that receives it.

Limits: 500 files per folder, 256 KiB per file; symbolic links and the swap files of editors are skipped. Permissions are not copied: a new file is for you only, and not executable. With "questions: local" nothing is shared.
$ mcp-swarm folders
.claude/CLAUDE.md  1 file, equal on laptop
  /home/you/.claude/CLAUDE.md`,
  'folders add': `Add the folder on each machine. The first machine needs no key; the others need its key once. They get its files, and keep a copy of each of their own files that differed. Files that seem to contain a secret are named, and copied like all others.

Of an agent's own folder, such as ~/.claude, only memories and instructions are shared; a file of settings, hooks or credentials is refused.
$ mcp-swarm folders add ~/.claude/CLAUDE.md
$ ssh desktop mcp-swarm folders key | mcp-swarm folders add ~/.claude/CLAUDE.md --key -`,
  'folders confirm': `A deletion waits if more than 10 files of a folder are deleted within 10 minutes, or more than 2 and none is left. Moved files do not count. Run this on the machine where they were deleted; until then the others keep them.

A new or changed skill with hooks waits on the machine that receives it, because an agent runs hooks without asking. Name its SKILL.md to confirm it. Naming the folder confirms its deletion, or else all its skills. Exit code 6: nothing waits.
$ mcp-swarm folders confirm ~/.claude/memory
$ mcp-swarm folders confirm ~/.claude/skills/deploy/SKILL.md`,
  'folders restore': `Run this on the machine where the files were deleted. They come from your other machines, as soon as one is connected. Exit code 6: no deletion waits.
$ mcp-swarm folders restore ~/.claude/memory`,
  'folders remove': `$ mcp-swarm folders remove ~/.claude/CLAUDE.md`,
  'folders key': `Anyone who has this key and is a member of the swarm can read and change the shared files.`,
  memory: `Nodes started with --with memory store questions and answers. Other nodes forward memory commands to them, except status and migrate.`,
  'memory status': `"waiting" counts questions that will be stored when the database is back. Exit code 10: the store cannot be reached.`,
  'memory search': `$ mcp-swarm memory search free disk space on the builder`,
  'memory show': `$ mcp-swarm memory show disk-space --history`,
  'memory store': `Another answer to the same question is a new version. Secrets are removed. A shared version stays shared until it is forgotten. Your private answer stays the present one on your node when another node stores one under its id, and so does a project's answer when another project stores one for the swarm.

A --project memory is seen by this node and the one that stores it; by others only if they use the same PostgreSQL database.
$ mcp-swarm memory store --question "How do I free disk space?" --response "docker system prune" --tag docker`,
  'memory forget': `All versions are deleted and cannot be restored. If your private answer or that of your project hides a later one for the swarm, only yours is deleted.
$ mcp-swarm memory forget disk-space npm-cache`,
  'memory pin': `Unpinned questions expire by memory.keepDays and memory.countMax.
$ mcp-swarm memory pin disk-space`,
  'memory export': `Writes the newest versions, with the names of their projects, also private ones.
$ mcp-swarm memory export memories.ndjson`,
  'memory import': `Each line needs question and response. Memories keep their project and visibility; a line without project_name gets the project of this folder. Importing a file twice changes nothing. Exit code 2: some lines were refused; they are named, and the others were imported.
$ mcp-swarm memory import memories.ndjson`,
  'memory migrate': `Copies all versions and compares them. The old store is not changed. Then change the setting that the command names, and start the node. Other users of the machine can see a password in --to.
$ mcp-swarm stop
$ mcp-swarm memory migrate --to-file /etc/mcp-swarm/memory.url`,
  mcp: `Agents start this command; "connect" adds it to their settings. Starts a node in the background if none runs. A machine without a node uses the one in SWARM_URL, with the key in SWARM_API_KEY. It ends with its input, or with the program that started it.`,
  connect: `Adds the MCP server, a few lines of instructions and hooks to the agents' settings; everything else stays. A read-only file is reported and stays. The hooks show the known fix after a failed command, and save what fixes it. Without arguments it lists the agents on this machine, and those that are connected in this folder.
$ mcp-swarm connect --all`,
  disconnect: `Restores the agents' settings files, and removes the empty folders that "connect" created.`,
  hook: `"connect" uses this command in a project's hooks, and in the user's if curl is not installed or the node does not run yet. A machine without a node answers from the checkout, and from the node in SWARM_URL. Otherwise it prints nothing if the node does not answer within 300 ms. After the agent's first command it waits for that node, until 10 s after its start.
$ mcp-swarm hook < event.json`,
  dev: `The nodes form a swarm of their own. They use your settings, except the token, admission, ports, addresses, discovery and a database of memories that a file names. Ctrl-C stops all of them.
$ mcp-swarm dev --nodes 3`,
  simulate: `Runs a swarm on simulated time with crashes, network failures and wrong clocks, and checks that no confirmed write is lost. The same seed gives the same result. Exit code 1: a check failed.
$ mcp-swarm simulate --seed 7 --nodes 3 --runs 2`,
  completion: `Completes commands, flags and their values with the tab key. To load it in every shell, add the line of the example to ~/.bashrc, or with zsh to ~/.zshrc after compinit. For fish, save the output as ~/.config/fish/completions/mcp-swarm.fish.
$ eval "$(mcp-swarm completion bash)"`,
}

/** Returns the paragraphs, and the example: the command alone if the manual has none. */
export function manualOf(name: string): { readonly details: string; readonly example: string } {
  const text = MANUAL[name] ?? ''
  const at = text.search(/^\$ /m)
  if (at < 0) return { details: text, example: `$ mcp-swarm ${name}` }
  return { details: text.slice(0, at).trimEnd(), example: text.slice(at) }
}
