varpulis_library(cluster DEPS hosting tenancy transfer net mqtt APART legacy_backup.cpp
  EVENT_PATH threads wire coordinator/deliveries coordinator/remote_workers[.] routes/route_ storage/ tasks/ transport/http_pool transport/jetstream transport/nats
             worker/allowances worker/call_service worker/holding[.] worker/ledger worker/res worker/rout)
