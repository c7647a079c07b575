- id: compose-dev
  title: Run the services of a project locally with Docker Compose
  goal: One command starts database, cache and mail catcher for development, and another removes them.
  also: [local development environment, docker-compose for developers, start dependencies of an app, start PostgreSQL and Redis on my machine, run all backing services with one command]
  for: { docker: '>=24' }
  tags: [docker, compose, development]
  steps:
    - do: Write compose.yaml with one service each, with fixed versions of the images.
      files: [compose.yaml]
      check: { run: "grep -snE '^services:' compose.yaml compose.yml docker-compose.yml docker-compose.yaml | grep ." }
    - do: 'Publish ports on 127.0.0.1 only, for example `"127.0.0.1:5432:5432"`, and keep data in named volumes.'
      why: Else everybody in the same network reaches the database.
      files: [compose.yaml]
      check: { run: "grep -snE '127[.]0[.]0[.]1:' compose.yaml compose.yml docker-compose.yml docker-compose.yaml | grep ." }
    - do: 'Give each a `healthcheck`, and start with `docker compose up --wait`.'
      files: [compose.yaml]
      check: { run: "grep -sn 'healthcheck:' compose.yaml compose.yml docker-compose.yml docker-compose.yaml | grep ." }
      beware: ['`depends_on` alone waits for the start of a container, not until it answers.']
    - do: Write the two commands into the README, with the addresses in .env.example.
      files: [README.md, .env.example]
      check: { in: README.md, text: 'docker compose' }
  done: [A new colleague starts everything with one command]

- id: kubernetes-deploy
  title: Deploy a service to Kubernetes
  goal: The service runs in several copies, is replaced without an outage, and restarts when it hangs.
  also: [Kubernetes manifests, deployment and service YAML, rolling update]
  for: { kubernetes: '>=1.25' }
  tags: [kubernetes, deploy, container]
  steps:
    - do: Write a Deployment with at least two replicas and an image named by version or digest, and a Service.
      files: [k8s/deployment.yaml]
      check: { any: 'kind: Deployment' }
      beware: ['The tag `latest` makes copies differ and a way back impossible.']
    - do: Add a `readinessProbe` that fails when the service cannot work, and a `livenessProbe` that fails only when a restart helps.
      files: [k8s/deployment.yaml]
      check: { any: 'readinessProbe' }
      beware: [A liveness probe that asks the database restarts all copies when the database is slow.]
    - do: 'Set requests for processor and memory, and a limit for memory.'
      files: [k8s/deployment.yaml]
      check: { any: '^ +requests:' }
    - do: 'Set `maxUnavailable: 0`, and a `preStop` sleep of some seconds.'
      why: Load balancers go on sending for a moment after a copy began to stop.
      files: [k8s/deployment.yaml]
      check: { any: 'maxUnavailable: *0' }
    - do: Add a PodDisruptionBudget, look at changes with `kubectl diff -f k8s`, apply them, and wait with `kubectl rollout status`.
      files: [k8s/budget.yaml]
      check: { any: 'PodDisruptionBudget' }
  done: [A load test during an update sees no error, A copy that hangs is replaced]
  instead: { one machine with Docker Compose or systemd: there is no cluster yet }

- id: kubernetes-secrets
  title: Manage secrets outside the code
  goal: No secret is in the repository or in an image; each can be replaced without a release.
  also: [secret management, store API keys and credentials safely, rotate credentials, where to keep passwords of the production system]
  for: { git: '>=2' }
  tags: [secrets, security, config]
  steps:
    - do: Choose one place that holds them, such as a secret manager of the cloud, Vault, or files encrypted with sops and age.
      files: [.sops.yaml]
      check: { any: '^sops:|VAULT_ADDR|[Ss]ecrets?[-_ ]?[Mm]anager|[Kk]ey ?[Vv]ault|ExternalSecret' }
    - do: Let the platform hand them to the program as files or variables at start, with names in .env.example.
      files: [.env.example]
      check: { file: .env.example }
    - do: Ignore `.env` and keys in git, and look through the history with gitleaks.
      files: [.gitignore]
      check: { in: .gitignore, text: '^[*/]*[.]env' }
      beware: ['A secret that was committed is known; replace it, deleting the commit is not enough.']
    - do: Give each service its own credentials, and write down how each is replaced while two are valid.
      why: A leak is then closed without an outage, and shows which service leaked.
      files: [docs/secrets.md]
      check: { any: '([Ss]ecret|[Kk]ey|[Cc]redential)s? rotation|[Rr]otat[a-z]+ .{0,20}(secret|key|credential|password)' }
  done: [gitleaks finds nothing, Replacing a password needs no release]

- id: secret-scan
  title: Keep secrets out of a git repository
  goal: A password or key is refused before it is pushed, and old ones in the history are known.
  also: [secret scanning, detect leaked credentials, gitleaks in CI, prevent commits with API keys or passwords, a token was pushed by accident]
  for: { git: '>=2' }
  tags: [git, security, secrets, ci]
  steps:
    - do: Run `gitleaks git .` over the whole history once, and replace every secret that was real.
      files: [.gitleaks.toml]
      check: { any: 'gitleaks' }
      beware: [Removing it from the history does not make it secret again.]
    - do: List harmless findings in .gitleaksignore, each with a reason.
      files: [.gitleaksignore]
      check: { run: ls .gitleaksignore .gitleaks.toml 2>/dev/null | grep . }
    - do: Run it in CI for each pull request and in a pre-commit hook, and switch on push protection of the host.
      why: The hook saves embarrassment, CI catches those who have no hook.
      files: [.github/workflows]
      check: { in: .github/workflows, text: 'gitleaks|trufflehog' }
  done: [A commit with a test key is refused]

- id: nginx-https
  title: Serve a site over HTTPS with nginx and Let's Encrypt
  goal: The site answers over HTTPS with a certificate that renews itself; plain HTTP leads there.
  also: [TLS certificate with certbot, reverse proxy in front of an app, enable SSL]
  for: { nginx: '>=1.18' }
  tags: [nginx, https, tls, proxy]
  steps:
    - do: Point the domain's A and AAAA records at the server, and open ports 80 and 443.
      files: [docs/server.md]
      check: { any: 'server_name' }
    - do: 'Write a server block that passes requests on with `proxy_pass`, and sets `Host`, `X-Forwarded-For` and `X-Forwarded-Proto`.'
      files: [nginx/site.conf]
      check: { any: 'proxy_pass' }
    - do: Run `certbot --nginx -d example.com`, which gets the certificate, changes the block and redirects HTTP.
      files: [nginx/site.conf]
      check: { any: 'ssl_certificate' }
      beware: ['Try with `--staging` first; after five failures you wait an hour.']
    - do: Check the renewal with `certbot renew --dry-run`, and watch the expiry date from outside.
      files: [docs/server.md]
      check: { any: 'certbot renew' }
    - do: Add `Strict-Transport-Security` when all works.
      why: Browsers then never ask over HTTP again, also when you would like them to.
      files: [nginx/site.conf]
      check: { any: 'Strict-Transport-Security' }
  done: [HTTP leads to HTTPS, The dry run of the renewal succeeds]
  instead: { Caddy: you want certificates without any configuration }

- id: dependency-updates
  title: Update dependencies automatically
  goal: New versions come as small pull requests that are tested, and security fixes come first.
  also: [Dependabot or Renovate, outdated packages, keep libraries current]
  for: { git: '>=2' }
  tags: [dependencies, security, ci, github]
  steps:
    - do: 'Write .github/dependabot.yml (or renovate.json) with each package manager and `github-actions`, weekly.'
      files: [.github/dependabot.yml]
      check: { run: ls .github/dependabot.yml renovate.json .github/renovate.json 2>/dev/null | grep . }
    - do: Group small updates into one pull request, and leave major ones alone.
      files: [.github/dependabot.yml]
      check: { run: "grep -snE 'groups:|groupName|group:' .github/dependabot.yml renovate.json .github/renovate.json | grep ." }
    - do: Wait some days before a new version is taken (`cooldown`, `minimumReleaseAge`).
      why: Hijacked packages are mostly found within days.
      files: [.github/dependabot.yml]
      check: { run: "grep -snE 'cooldown|minimumReleaseAge' .github/dependabot.yml renovate.json .github/renovate.json | grep ." }
    - do: Merge patches automatically only when the tests would notice a break.
      files: [.github/workflows]
      check: { run: "grep -rsnE 'auto-merge|automerge' .github renovate.json | grep ." }
  done: [An outdated package leads to a tested pull request]

- id: github-deploy
  title: Deploy automatically from GitHub Actions
  goal: What is merged goes to staging by itself, and to production after an approval, the same artefact for both.
  also: [continuous delivery, deployment pipeline, release to staging and production, ship to the server after each merge]
  for: { github: '*' }
  tags: [github, deploy, ci, release]
  steps:
    - do: Build once per commit on the main branch, and name the image or archive by the commit.
      why: What was tested is what runs.
      files: [.github/workflows/deploy.yml]
      check: { in: .github/workflows, text: 'github.sha' }
    - do: Make the environments `staging` and `production` in the settings, with reviewers for production, and name them in the jobs.
      files: [.github/workflows/deploy.yml]
      check: { in: .github/workflows, text: 'environment:' }
    - do: 'Log in to the cloud with OpenID Connect (`id-token: write`), without stored keys.'
      files: [.github/workflows/deploy.yml]
      check: { in: .github/workflows, text: 'id-token' }
    - do: Ask the deployed version's health and version after each deployment, and go back to the one before when it fails.
      files: [.github/workflows/deploy.yml]
      check: { in: .github/workflows, text: 'curl|rollout status' }
      beware: ['Let no two deployments run at once; use `concurrency` without cancelling.']
  done: [A merge reaches staging without a hand, The version before can be deployed with one click]

- id: release-notes
  title: Automate versions and release notes
  goal: A release is one click; its number and notes come from the commits.
  also: [changelog generation, semantic versioning, conventional commits, tell users what changed in a version]
  for: { git: '>=2' }
  tags: [git, release, changelog, version]
  steps:
    - do: 'Write commit subjects as `feat:`, `fix:` and `feat!:`, and check the titles of pull requests in CI.'
      files: [CONTRIBUTING.md]
      check: { any: 'commitlint|semantic-pull-request|feat:' }
    - do: Add a workflow with release-please, which keeps a pull request with the next version and its notes.
      files: [.github/workflows/release.yml]
      check: { in: .github/workflows, text: 'release-please|semantic-release|changesets' }
      beware: [Tags made with the workflow's own token start no other workflow.]
    - do: Merge that pull request to release, and publish from the tag.
      files: [CHANGELOG.md]
      check: { file: CHANGELOG.md }
    - do: Read the notes before you merge, and say what users must change.
      why: Commits tell what was done, users need to know what it means.
      files: [CHANGELOG.md]
      check: { run: "grep -snE '[0-9]+[.][0-9]+[.][0-9]+' CHANGELOG.md" }
  done: ['Tag, notes and package have one version']

- id: terraform-start
  title: Manage cloud infrastructure with Terraform
  goal: Servers, networks and databases are described in the repository; changes are reviewed as plans.
  also: [infrastructure as code, OpenTofu setup, remote state, create servers from code instead of clicking, describe AWS or Azure resources as code]
  for: { terraform: '>=1.5' }
  tags: [terraform, cloud, infrastructure]
  steps:
    - do: Keep the state in a bucket with versions and locking, not in git.
      why: The state holds passwords in the clear, and two people at once would break it.
      files: [infra/backend.tf]
      check: { any: 'backend "' }
    - do: Pin providers in `required_providers`, and commit .terraform.lock.hcl.
      files: [infra/versions.tf]
      check: { any: 'required_providers' }
    - do: Use one folder or variable file per environment, with the shared parts as modules.
      files: [infra]
      check: { any: '^module "' }
    - do: Run `terraform fmt -check`, `terraform validate` and `terraform plan` for each pull request, and apply the saved plan after the merge.
      files: [.github/workflows]
      check: { in: .github/workflows, text: 'terraform|tofu' }
      beware: ['Read the plan for "must be replaced"; for a database that means its data is gone.']
    - do: 'Set `prevent_destroy` on databases and buckets.'
      files: [infra]
      check: { any: 'prevent_destroy' }
  done: [A plan on the main branch shows no changes]

- id: load-test
  title: Load-test a web service with k6
  goal: You know how many requests the service takes, what breaks first, and whether a change made it slower.
  also: [performance test, stress test an API, benchmark throughput and latency, how many users can our server take, find out what breaks under load, how many requests per second can we handle]
  for: { k6: '*' }
  tags: [performance, test, load]
  steps:
    - do: Write a script that does what users do, with pauses, other users and other data each time.
      why: The same request over and over measures the cache.
      files: [load/test.js]
      check: { js: "k6/http" }
    - do: 'Set `thresholds`, such as `http_req_duration: ["p(95)<300"]` and a share of failures.'
      files: [load/test.js]
      check: { js: 'http_req_(duration|failed)' }
    - do: Raise the load in steps on an environment like production that is yours alone, from another machine.
      files: [load/test.js]
      check: { js: 'stages: *\[|scenarios: *\{' }
      beware: ['Never load services of others, payment and mail included; replace those.']
    - do: Watch processor, memory, database connections and queues meanwhile, and write down what was full first.
      files: [docs/performance.md]
      check: { any: 'p(\(95\)|95 )' }
  done: [The limit and its cause are written down]

- id: uptime-alerts
  title: Get alerted when a service is down or slow
  goal: The right person hears within minutes that users have trouble, and hears nothing otherwise.
  also: [uptime monitoring, on-call alerts, service level objectives, know when the site is down, get an alert when errors rise]
  for: { prometheus: '*' }
  tags: [monitoring, alert, observability]
  steps:
    - do: Ask the service from outside its network every minute, along the way users take.
      files: [monitoring/blackbox.yml]
      check: { any: 'blackbox[-_]exporter|probe_success' }
    - do: Choose a goal, such as 99.9 % of requests answered well within 500 ms in 30 days.
      files: [docs/slo.md]
      check: { any: '99[.]9[0-9]? ?%[^;]' }
    - do: Alert on how fast the allowed failures are used up, over a short and a long window together.
      why: Short spikes cause no alert, and slow problems are still found.
      files: [monitoring/alerts.yml]
      check: { any: '- alert:' }
    - do: Name in each alert what users notice, and a page that says what to do first.
      files: [monitoring/alerts.yml]
      check: { any: 'runbook' }
      beware: [An alert without a reaction is noise; delete it.]
  done: [A stopped test service alerts within five minutes]
