varpulis_library(cluster DEPS hosting tenancy transfer net APART legacy_backup.cpp)
